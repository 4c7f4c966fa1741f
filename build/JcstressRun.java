import java.io.IOException;
import java.util.List;
import org.openjdk.jcstress.JCStress;
import org.openjdk.jcstress.Options;
import org.openjdk.jcstress.infra.collectors.DiskReadCollector;
import org.openjdk.jcstress.vm.VMSupport;

/**
 * jcstress, started as a single source file with the tests on its class path. Where JVM options are
 * given, tests run with those and no others: by itself, jcstress would run each of them twice on a
 * JDK that still knows biased locking, with it and without, though no JDK that we support has it
 * on.
 */
final class JcstressRun {
  public static void main(String[] args) throws Exception {
    var options = new OneConfiguration(args);
    if (!options.parse()) {
      System.exit(1);
    }
    try {
      new JCStress(options).run();
    } catch (AssertionError failedTests) {
      printSamples(options.getResultFile());
      throw failedTests;
    }
    printSamples(options.getResultFile());
  }

  /** For JcstressGate, because jcstress prints the counts of failed tests only. */
  private static void printSamples(String resultFile) throws IOException, ClassNotFoundException {
    var results =
        new DiskReadCollector(
            resultFile,
            result ->
                System.out.println("SAMPLES " + result.getName() + " " + result.getTotalCount()));
    try {
      results.dump();
    } finally {
      results.close();
    }
  }

  private static final class OneConfiguration extends Options {
    OneConfiguration(String[] args) {
      super(args);
    }

    /**
     * Asked for after the JVM has been probed and before configurations are made of the answers.
     */
    @Override
    public List<String> getJvmArgs() {
      List<String> given = super.getJvmArgs();
      if (given != null && !given.isEmpty()) {
        try {
          var known = VMSupport.class.getDeclaredField("BIASED_LOCKING_AVAILABLE");
          known.setAccessible(true);
          known.setBoolean(null, false);
        } catch (ReflectiveOperationException e) {
          throw new IllegalStateException("this jcstress is another than the build expects", e);
        }
      }
      return given;
    }
  }
}

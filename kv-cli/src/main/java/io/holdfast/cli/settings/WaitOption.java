package io.holdfast.cli.settings;

import io.holdfast.cli.support.DurationConverter;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.cli.support.Limits;
import io.holdfast.cli.support.TerminalText;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.KeyValueStore;
import java.io.PrintWriter;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Waits until the instances have applied a change. */
final class WaitOption {
  /** Shorter than the life of a report, so that an instance that is cut off still counts. */
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(
      names = "--wait",
      description = "Exit with 1 unless all instances apply the change. It stays stored anyway.")
  private boolean wanted;

  @Option(
      names = "--wait-timeout",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description = "How long --wait waits for an instance (default: 30s).")
  private @Nullable Duration timeout;

  /** Fails if the wait would, so that nothing is written then. */
  void beforeWrite(KeyValueStore store, String bucket) throws InterruptedException {
    if (timeout != null) {
      if (!wanted) {
        throw new InvalidArgumentException("--wait-timeout has no effect without --wait: add that");
      }
      Limits.check("--wait-timeout", timeout, Duration.ofSeconds(1), Duration.ofHours(1));
    }
    if (wanted) {
      var _ = FleetPrinter.read(store, bucket, 0);
    }
  }

  /**
   * Prints the instances' verdicts, and returns the exit code.
   *
   * @param hidden whether a staged change hides a part of the change from its instances
   */
  int afterWrite(KeyValueStore store, String bucket, long revision, boolean hidden, boolean json)
      throws InterruptedException {
    if (!wanted) {
      return ExitCode.DONE;
    }
    PrintWriter err = spec.commandLine().getErr();
    long deadline = System.nanoTime() + (timeout == null ? DEFAULT_TIMEOUT : timeout).toNanos();
    FleetPrinter fleet = FleetPrinter.read(store, bucket, revision);
    for (String shown = ""; isOpen(fleet) && System.nanoTime() - deadline < 0; ) {
      if (TerminalText.isShown() && !shown.equals(fleet.summary())) {
        shown = fleet.summary();
        err.println("waiting; " + shown);
      }
      Thread.sleep(POLL_INTERVAL);
      fleet = FleetPrinter.read(store, bucket, revision);
    }
    fleet.print(spec.commandLine().getOut(), json);
    boolean staged = hidden && fleet.report().count(each -> each.report().staged() > 0) > 0;
    if (fleet.isUpToDate() && !staged) {
      return ExitCode.DONE;
    }
    err.println(
        "holdfast: revision %s is stored, but %s"
            .formatted(
                revision,
                staged
                    ? "the staged change hides it from some instances: promote or drop that"
                    : "not in effect on all instances: correct it or them, or use 'config rollback'"));
    return ExitCode.REFUSED;
  }

  private static boolean isOpen(FleetPrinter fleet) {
    return fleet.report().count(each -> !each.hasReached(fleet.revision())) > 0;
  }
}

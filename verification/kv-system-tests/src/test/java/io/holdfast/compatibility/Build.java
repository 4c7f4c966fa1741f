package io.holdfast.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.cli.Holdfast;
import io.holdfast.testkit.Eventually;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The jars of one version of Holdfast, as {@code .ci/compatibility} collects them. */
final class Build {
  private static final List<String> COMMITS = List.of(property("holdfast.releases").split(" "));

  /** The releases that this run tests, oldest first: all of them, or only the latest. */
  static final List<Build> RELEASES =
      Stream.of(property("holdfast.tested").split(" ")).map(Build::new).toList();

  static final Build LATEST = RELEASES.get(RELEASES.size() - 1);
  static final Build CURRENT = new Build("current");

  private final String name;
  private final List<Path> classPath = new ArrayList<>();
  private final ClassLoader loader;

  private Build(String name) {
    this.name = name;
    Path directory = Path.of(property("holdfast.builds"), name);
    try (Stream<Path> jars = Files.list(directory)) {
      classPath.addAll(jars.sorted().toList());
      classPath.add(
          Path.of(Build.class.getProtectionDomain().getCodeSource().getLocation().toURI()));
      var urls = new ArrayList<URL>();
      for (Path entry : classPath) {
        urls.add(entry.toUri().toURL());
      }
      loader = new IsolatingLoader(name, urls);
    } catch (IOException | URISyntaxException e) {
      throw new IllegalStateException("cannot load the jars in " + directory, e);
    }
  }

  private static String property(String key) {
    return Objects.requireNonNull(
        System.getProperty(key), key + " is not set; run this test with .ci/compatibility");
  }

  /** The first release has no backups, durable consumers or term history. */
  boolean isFirstRelease() {
    return COMMITS.indexOf(name) == 0;
  }

  /** Leases, groups and the log position file came with the third release. */
  boolean isThirdReleaseOrLater() {
    return !COMMITS.subList(0, 2).contains(name);
  }

  /** Partitions, holds of several permits, purposes and snapshot format 7 came with the fourth. */
  boolean isFourthReleaseOrLater() {
    return !COMMITS.subList(0, 3).contains(name);
  }

  /** Partition notes and agent receipts came with 0.5.0. */
  boolean hasNotesAndReceipts() {
    return !COMMITS.subList(0, 4).contains(name);
  }

  /** The compaction command came with 0.8.0. */
  boolean hasCompaction() {
    return !COMMITS.subList(0, 7).contains(name);
  }

  /** Returns a class by the name that it has in this build. */
  Class<?> load(String className) throws ClassNotFoundException {
    return loader.loadClass(className);
  }

  /** Runs a {@code holdfast} command, which must succeed. */
  void run(Path log, String... arguments) throws Exception {
    Process process = start(Holdfast.class, List.of(arguments), log);
    try {
      Eventually.until(Client.TIMEOUT, "the end of " + arguments[0], () -> !process.isAlive());
      assertEquals(0, process.exitValue(), Files.readString(log));
    } finally {
      process.destroyForcibly();
    }
  }

  /** Connects with this build's client libraries, inside the test's JVM. */
  Client connect(List<String> urls, Duration leaseTtl) throws ReflectiveOperationException {
    return loader
        .loadClass(LibraryClient.class.getName())
        .asSubclass(Client.class)
        .getConstructor(List.class, Duration.class)
        .newInstance(urls, leaseTtl);
  }

  /** Starts a JVM on this build's jars and appends its output to {@code log}. */
  Process start(Class<?> main, List<String> arguments, Path log) throws IOException {
    var command = new ArrayList<String>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-XX:+UseSerialGC", "-Xmx512m", "-XX:TieredStopAtLevel=1", "-cp"));
    command.add(
        classPath.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator)));
    command.add(main.getName());
    command.addAll(arguments);
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
        .start();
  }

  @Override
  public String toString() {
    return name.substring(0, Math.min(8, name.length()));
  }

  /** Shares only the JDK and {@link Client} with the test. */
  private static final class IsolatingLoader extends URLClassLoader {
    IsolatingLoader(String name, List<URL> urls) {
      super(name, urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    @Override
    protected Class<?> findClass(String type) throws ClassNotFoundException {
      return type.startsWith(Client.class.getName())
          ? Client.class.getClassLoader().loadClass(type)
          : super.findClass(type);
    }
  }
}

package io.holdfast.repository;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The launcher at the root, in a checkout of its own, with a {@code java} and a {@code mvn} that
 * only note that they ran.
 */
@Timeout(value = 60, unit = TimeUnit.SECONDS)
@Tag("extended")
class LauncherIT {
  private static final Path LAUNCHER = Path.of("../..", "holdfast").toAbsolutePath().normalize();
  private static final String DIST = "kv-cli/src/dist/";

  @TempDir Path home;
  private Path target;
  private Path notes;

  @BeforeEach
  void layOut() throws IOException {
    target = home.resolve("kv-cli/target");
    Files.createDirectories(target.resolve("lib"));
    notes = home.resolve("notes");
    Files.createDirectories(home.resolve("kv-cli/src/main"));
    Files.createDirectories(home.resolve("tmp"));
    Files.copy(LAUNCHER, home.resolve("holdfast"));
    Files.writeString(home.resolve("pom.xml"), "<revision>1.2.3</revision>");
    String shared = "kv-cli/src/dist/libexec/launcher.bash";
    Files.createDirectories(home.resolve(shared).getParent());
    Files.copy(LAUNCHER.resolveSibling(shared), home.resolve(shared));
    script(
        "jdk/bin/java",
        "echo \"$@\" >>"
            + notes
            + "; for a; do case $a in"
            + " -XX:SharedArchiveFile=*.new) echo archive >\"${a#*=}\";; esac; done");
  }

  @Test
  void shouldRebuildTheClassArchiveWhenOnlyALibraryChanges() throws Exception {
    Path library = target.resolve("lib/some-1.0.jar");
    Files.writeString(library, "library");
    Files.writeString(target.resolve("kv-cli-1.2.3.jar"), "jar");
    // Both older than what the first start makes, as after a build.
    Files.setLastModifiedTime(library, FileTime.from(Instant.EPOCH));

    assertEquals(0, launch().waitFor());
    awaitArchive();
    assertEquals(0, launch().waitFor());
    assertEquals(1, archived(), "every start makes the archive anew");

    Files.delete(library);
    Files.writeString(library, "another");
    Files.setLastModifiedTime(library, FileTime.from(Instant.EPOCH));
    assertEquals(0, launch().waitFor());
    awaitArchive();
    assertEquals(2, archived(), "the archive belongs to a library that is not there any more");
  }

  @Test
  void shouldNotReportAnInterruptedBuildAsFailed() throws Exception {
    script("jdk/bin/mvn", "echo building >>" + notes + "; exec sleep 300");
    Process launcher = launch();
    while (!Files.exists(notes) && launcher.isAlive()) {
      launcher.waitFor(10, TimeUnit.MILLISECONDS);
    }
    // Not SIGINT, which a build in the background inherits as ignored.
    launcher.destroy();

    assertEquals(128 + 15, launcher.waitFor());
    String said = Files.readString(home.resolve("errors"));
    assertTrue(said.contains("interrupted; run the command again to resume"), said);
    assertFalse(said.contains("failed"), said);
    assertTrue(
        said.startsWith("Building holdfast (once, a minute or two)")
            && said.lines().findFirst().orElse("").contains(target + "/holdfast-build.log"),
        said);
    assertEquals(0, launcher.descendants().count(), "the build runs on");
  }

  /** The command needs no archive; it starts faster with one. */
  @Test
  void shouldRunTheCommandWhileTheClassArchiveIsBeingBuilt() throws Exception {
    Path library = target.resolve("lib/some-1.0.jar");
    Files.writeString(library, "library");
    Files.writeString(target.resolve("kv-cli-1.2.3.jar"), "jar");
    Files.setLastModifiedTime(library, FileTime.from(Instant.EPOCH));
    Path gate = home.resolve("gate");
    script(
        "jdk/bin/java",
        "case \"$*\" in *warm-up*) while [ ! -e "
            + gate
            + " ]; do sleep 0.05; done;; *Xshare:dump*) echo archive >"
            + "$(echo \"$*\" | sed 's/.*SharedArchiveFile=\\([^ ]*\\).*/\\1/');; *) echo ran >>"
            + notes
            + ";; esac");

    assertEquals(0, launch().waitFor());
    assertEquals(0, launch().waitFor(), "a second start waits for the archive of the first");
    assertEquals(2, Files.readAllLines(notes).size());
    assertFalse(hasArchive());
    Files.createFile(gate);

    awaitArchive();
  }

  @Test
  void shouldPassAllJarsAndNoClassArchiveBesideAnAotCache() throws Exception {
    Files.writeString(target.resolve("lib/netty-1.0.jar"), "library");
    Files.writeString(home.resolve("jdk/release"), "JAVA_VERSION=\"25\"\n");
    Files.writeString(target.resolve("kv-cli-1.2.3.jar"), "jar");
    assertEquals(0, launch().waitFor());
    awaitArchive();
    Files.delete(notes);
    assertEquals(
        0, launch(Map.of("HOLDFAST_JAVA_OPTS", "-XX:AOTCache=server.aot"), "kv").waitFor());
    String options = Files.readString(notes);
    assertFalse(options.contains("-Xshare") || options.contains("SharedArchiveFile"), options);
    assertTrue(options.contains("netty-1.0.jar"), options);
    assertTrue(options.contains("-Xlog:aot*=off -Xlog:aot*=warning:stderr"), options);
  }

  @ParameterizedTest
  @ValueSource(strings = {"holdfast", DIST + "bin/holdfast"})
  void shouldPassOnTheCallersVariablesAndFunctions(String launcher) throws Exception {
    Files.writeString(target.resolve("kv-cli-1.2.3.jar"), "jar");
    assertEquals(0, launch().waitFor());
    awaitArchive();
    var source = new StringBuilder();
    for (String name :
        List.of(launcher, DIST + "libexec/launcher.bash", DIST + "libexec/installation.bash")) {
      Files.createDirectories(home.resolve(name).getParent());
      Files.copy(LAUNCHER.resolveSibling(name), home.resolve(name), REPLACE_EXISTING);
      source.append(Files.readString(home.resolve(name)));
    }
    Files.createFile(Files.createDirectory(home.resolve(DIST + "lib")).resolve("kv-cli.jar"));
    script("jdk/bin/java", "cat /proc/$$/environ >" + notes);
    var exported = new TreeMap<String, String>();
    names("[a-z]\\w*", source).forEach(name -> exported.put(name, "mine"));
    names("\\w+(?=\\(\\) \\{)", source)
        .forEach(name -> exported.put("BASH_FUNC_" + name + "%%", "() {  mine\n}"));
    exported.put("SHELLOPTS", "braceexpand:hashall:interactive-comments:nounset");
    exported.put("XDG_CACHE_HOME", "/dev/null");

    assertEquals(0, launch(launcher, exported, "lock").waitFor());

    var received = List.of(Files.readString(notes, StandardCharsets.ISO_8859_1).split("\0", -1));
    exported.entrySet().removeIf(each -> received.contains(each.getKey() + "=" + each.getValue()));
    assertEquals(Set.of(), exported.keySet());
  }

  @Test
  void shouldPrefixTheVariablesOfTheWindowsScript() throws Exception {
    String source = Files.readString(LAUNCHER.resolveSibling(DIST + "bin/holdfast.cmd"));
    assertEquals(List.of(), names("(?<=set \")\\w+", source));
  }

  /** Returns the matching words that lack the launcher's prefix. */
  private static List<String> names(String pattern, CharSequence source) {
    return Pattern.compile("\\b(?!holdfast_|HOLDFAST_)" + pattern)
        .matcher(source)
        .results()
        .map(MatchResult::group)
        .toList();
  }

  @Test
  void shouldPreferTheUsersGarbageCollector() throws Exception {
    Files.writeString(target.resolve("kv-cli-1.2.3.jar"), "jar");
    assertEquals(0, launch().waitFor());
    awaitArchive();
    for (String variable : List.of("HOLDFAST_JAVA_OPTS", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS")) {
      for (String command : List.of("server", "lock", "kv", "bench")) {
        Files.delete(notes);
        assertEquals(0, launch(Map.of(variable, "-Xss1m -XX:+UseZGC"), command).waitFor());
        String options = Files.readString(notes);
        assertFalse(options.matches("(?s).*Use(G1|Serial)GC.*"), options);
      }
    }
  }

  @Test
  void shouldRefuseAnOlderJava() throws Exception {
    Files.writeString(target.resolve("kv-cli-1.2.3.jar"), "jar");
    Files.writeString(home.resolve("jdk/release"), "JAVA_VERSION=\"21.0.1\"\n");

    assertEquals(7, launch(Map.of(), "server").waitFor());
  }

  @ParameterizedTest
  @CsvSource({
    "server, 32m, 32m",
    "server, 32768K, 32768K",
    "server, 1g, 36m",
    "kv, 12m, 12m",
    "bench, 512m, 512m"
  })
  void shouldKeepTheInitialHeapWithinTheUsersMaximum(String command, String max, String initial)
      throws Exception {
    Files.writeString(target.resolve("kv-cli-1.2.3.jar"), "jar");
    assertEquals(0, launch(Map.of("HOLDFAST_JAVA_OPTS", "-Xmx" + max), command).waitFor());
    awaitArchive();
    assertTrue(Files.readString(notes).contains(" -Xms" + initial + " "), Files.readString(notes));
  }

  @ParameterizedTest
  @CsvSource({
    "lock, JAVA_TOOL_OPTIONS, -Xms512m -Xmx512m, 256, 256",
    "elect, JDK_JAVA_OPTIONS, -XX:InitialHeapSize=1g, 256, 256",
    "lock, JDK_JAVA_OPTIONS, \"-Xms1g\" -Xmn512m, 256, 256",
    "status, _JAVA_OPTIONS, -Xms512m, 512, 512",
    "kv, HOLDFAST_JAVA_OPTS, -Xms512m, 512, 512",
    "config, HOLDFAST_JAVA_OPTS, -Xms512m -Xmx1g, 512, 1024",
    "lock, JAVA_TOOL_OPTIONS, -Xms1g -Xms64m, 64, 256"
  })
  void shouldStartAClientWithAnInheritedInitialHeap(
      String command, String variable, String options, long initialMib, long maxMib)
      throws Exception {
    Files.writeString(target.resolve("kv-cli-1.2.3.jar"), "jar");
    assertEquals(0, launch().waitFor());
    awaitArchive();
    Path java = Path.of(System.getProperty("java.home"), "bin", "java");
    script(
        "jdk/bin/java",
        "'" + java + "' $HOLDFAST_JVM -XX:+PrintCommandLineFlags -version >" + notes);

    assertEquals(0, launch(Map.of(variable, options), command).waitFor(), Files.readString(notes));

    String flags = Files.readString(notes);
    assertFalse(flags.contains("[gc,ergo"), flags);
    assertTrue(flags.contains("InitialHeapSize=" + (initialMib << 20) + " "), flags);
    assertTrue(flags.contains("MaxHeapSize=" + (maxMib << 20) + " "), flags);
  }

  @ParameterizedTest
  @CsvSource({
    "lock, -XX:+UseStringDeduplication",
    "lock, -Xmx1g -Xmn512m",
    "kv, -XX:+UseParallelGC -XX:+UseStringDeduplication"
  })
  void shouldPrintNoWarningOfInheritedOptionsOnStandardOutput(String command, String options)
      throws Exception {
    Files.writeString(target.resolve("kv-cli-1.2.3.jar"), "jar");
    assertEquals(0, launch().waitFor());
    awaitArchive();
    Path java = Path.of(System.getProperty("java.home"), "bin", "java");
    script("jdk/bin/java", "'" + java + "' $HOLDFAST_JVM -version >" + notes);

    assertEquals(0, launch(Map.of("JAVA_TOOL_OPTIONS", options), command).waitFor());

    assertEquals("", Files.readString(notes));
  }

  @Test
  void shouldRewriteAClassPathThatAPowerFailureHasEmptied() throws Exception {
    Files.writeString(target.resolve("kv-cli-1.2.3.jar"), "jar");
    assertEquals(0, launch().waitFor());
    awaitArchive();
    Files.writeString(target.resolve("holdfast.classpath"), "");

    assertEquals(0, launch().waitFor());
    awaitArchive();

    assertTrue(Files.readString(target.resolve("holdfast.classpath")).contains("kv-cli-1.2.3.jar"));
  }

  @Test
  void shouldBuildNoClassArchiveInASmallContainer() throws Exception {
    Files.writeString(target.resolve("kv-cli-1.2.3.jar"), "jar");
    Path shared = home.resolve("kv-cli/src/dist/libexec/launcher.bash");
    Files.writeString(shared, Files.readString(shared).replace("/sys/fs/cgroup", home.toString()));
    Files.writeString(home.resolve("memory.max"), (256 << 20) + "\n");
    assertEquals(0, launch().waitFor());
    assertFalse(Files.exists(target.resolve("holdfast-archive.log")));

    Files.writeString(home.resolve("memory.max"), (1 << 30) + "\n");
    assertEquals(0, launch().waitFor());
    awaitArchive();
  }

  private boolean hasArchive() throws IOException {
    try (var files = Files.list(target)) {
      return files.anyMatch(each -> each.toString().endsWith(".jsa"));
    }
  }

  /** Waits for the process that creates it to exit too. The class's timeout bounds the wait. */
  private void awaitArchive() throws IOException, InterruptedException {
    Path lock = target.resolve("holdfast-archive.lock");
    while (!hasArchive()) {
      TimeUnit.MILLISECONDS.sleep(10);
    }
    new ProcessBuilder("flock", lock.toString(), "true").start().waitFor();
  }

  private long archived() throws IOException {
    return Files.readAllLines(notes).stream().filter(line -> line.contains("warm-up")).count();
  }

  private Process launch() throws IOException {
    return launch(Map.of(), "kv");
  }

  private Process launch(Map<String, String> variables, String command) throws IOException {
    return launch("holdfast", variables, command);
  }

  private Process launch(String launcher, Map<String, String> variables, String command)
      throws IOException {
    var builder =
        new ProcessBuilder(home.resolve(launcher).toString(), command, "ls")
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(home.resolve("errors").toFile());
    builder.environment().putAll(variables);
    builder.environment().put("JAVA_HOME", home.resolve("jdk").toString());
    builder.environment().put("TMPDIR", home.resolve("tmp").toString());
    builder
        .environment()
        .merge("PATH", home.resolve("jdk/bin").toString(), (path, first) -> first + ":" + path);
    return builder.start();
  }

  private void script(String name, String body) throws IOException {
    Path file = home.resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, "#!/bin/sh\n" + body + "\n", StandardCharsets.UTF_8);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
  }
}

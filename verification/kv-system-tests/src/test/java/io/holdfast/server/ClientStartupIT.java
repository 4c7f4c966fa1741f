package io.holdfast.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.holdfast.cli.support.ExitCode;
import io.holdfast.node.HoldfastNode;
import io.holdfast.testkit.Eventually;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The {@code kv} commands of an installation, which run with fewer jars and their own class
 * archive.
 */
@Timeout(180)
@Tag("soak")
class ClientStartupIT {
  private static final Path CLI = Path.of("../..", "kv-cli").toAbsolutePath();

  @TempDir Path home;
  private String url = "";

  @BeforeEach
  void install() throws IOException {
    for (String script :
        List.of("bin/holdfast", "libexec/launcher.bash", "libexec/installation.bash")) {
      Files.createDirectories(home.resolve(script).getParent());
      Files.copy(CLI.resolve("src/dist").resolve(script), home.resolve(script));
    }
    Path lib = Files.createDirectory(home.resolve("lib"));
    for (String folder : List.of("target", "target/lib")) {
      try (var jars = Files.newDirectoryStream(CLI.resolve(folder), "*.jar")) {
        for (Path jar : jars) {
          Files.copy(jar, lib.resolve(jar.getFileName()));
        }
      }
    }
  }

  @Test
  void shouldLoadPicocliFromTheCdsArchive() throws Exception {
    try (var node = HoldfastNode.builder().memory().listen(0).start()) {
      url = node.url().orElseThrow();
      kv(ExitCode.DONE, "add b --history 5");
      Eventually.until(Duration.ofMinutes(2), "both archives", () -> archives() == 2);
      for (String command :
          List.of(
              "create b k 1",
              "update b k 2 1",
              "put b k v",
              "edit b --history 6",
              "ls --json",
              "ls b",
              "history b k",
              "copy b c --to " + url,
              "del c k",
              "purge c k",
              "help watch",
              "--help")) {
        kv(ExitCode.DONE, command);
      }
      kv(ExitCode.USAGE, "gte");
      kv(ExitCode.REFUSED, "get missing k --json");

      assertEquals("v\n", kv(ExitCode.DONE, "get b k"));
      List<String> parser =
          Files.readAllLines(home.resolve("classes")).stream()
              .filter(line -> line.contains(" picocli."))
              .toList();
      assertFalse(parser.isEmpty());
      assertEquals(
          List.of(),
          parser.stream().filter(line -> !line.contains("shared objects file")).toList());
      kv(ExitCode.UNREACHABLE, "get b k --tls-first --timeout 500ms");
    }
  }

  private long archives() throws IOException {
    try (var files = Files.list(home.resolve("holdfast"))) {
      return files.filter(file -> file.toString().endsWith(".jsa")).count();
    }
  }

  private String kv(int expected, String arguments) throws Exception {
    var builder =
        new ProcessBuilder(home.resolve("bin/holdfast").toString(), "kv").redirectErrorStream(true);
    builder.command().addAll(List.of(arguments.split(" ", -1)));
    builder
        .environment()
        .putAll(
            Map.of(
                "JAVA_HOME",
                System.getProperty("java.home"),
                "XDG_CACHE_HOME",
                home.toString(),
                "HOLDFAST_URL",
                url,
                "HOLDFAST_JAVA_OPTS",
                "-Xlog:class+load:file=" + home.resolve("classes")));
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(expected, process.waitFor(), arguments + ": " + output);
    assertFalse(output.contains("NoClassDefFoundError"), output);
    return output;
  }
}

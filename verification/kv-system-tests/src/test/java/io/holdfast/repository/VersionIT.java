package io.holdfast.repository;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The command prints the version and the commit of its build. */
@Timeout(value = 120, unit = TimeUnit.SECONDS)
class VersionIT {
  private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();

  @Test
  void shouldPrintTheVersionOfTheBuild() throws Exception {
    var version =
        Pattern.compile("<revision>(.+?)</revision>")
            .matcher(Files.readString(ROOT.resolve("pom.xml")));
    assertTrue(version.find());
    Process process = new ProcessBuilder(ROOT.resolve("holdfast").toString(), "--version").start();
    String shown = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

    // A copy of the sources that git did not make has no commit.
    String commit = "(\\+\\p{XDigit}{8})" + (Files.exists(ROOT.resolve(".git")) ? "" : "?");
    assertTrue(shown.matches("holdfast " + Pattern.quote(version.group(1)) + commit + "\n"), shown);
  }
}

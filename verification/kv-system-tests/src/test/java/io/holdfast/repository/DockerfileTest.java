package io.holdfast.repository;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Collectors;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the Dockerfile's commands in a shell that finds only stubs of their programs. */
class DockerfileTest {
  @TempDir Path home;

  @ParameterizedTest
  @CsvSource({"0, 0, false", "0, 7, true", "1, 0, false"})
  void shouldTolerateOnlyAFailureOfTheClassArchive(int install, int archive, boolean warns)
      throws Exception {
    stub("install", install);
    stub("libexec/create-class-archive", archive);
    String steps =
        Files.readAllLines(Path.of("../..", "deploy/docker/Dockerfile")).stream()
            .filter(line -> line.startsWith("RUN "))
            .map(line -> "(" + line.substring("RUN ".length()) + ")")
            .collect(Collectors.joining(" && "));
    var builder = new ProcessBuilder("/bin/sh", "-c", steps).directory(home.toFile());
    builder.environment().put("PATH", home.toString());

    Process build = builder.redirectErrorStream(true).start();

    String output = new String(build.getInputStream().readAllBytes(), UTF_8);
    assertEquals(install, build.waitFor(), output);
    assertEquals(warns, output.contains("no class archive"), output);
  }

  private void stub(String name, int exitCode) throws Exception {
    Path file = home.resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, "#!/bin/sh\nexit " + exitCode + "\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
  }
}

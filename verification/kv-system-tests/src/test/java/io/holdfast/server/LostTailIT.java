package io.holdfast.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.cli.support.ExitCode;
import io.holdfast.support.ServerProcess;
import io.holdfast.testkit.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server whose log has lost its last writes refuses to start. */
@Tag("G11")
@Tag("extended")
class LostTailIT {
  private static final int LOST_BYTES = 4096;

  @TempDir Path directory;

  @ParameterizedTest(name = "killed: {0}")
  @ValueSource(booleans = {false, true})
  void shouldRefuseALogThatWasZeroedOrCut(boolean killed) throws Exception {
    Path data = directory.resolve("data");
    var puts = new AcknowledgedPuts(200);
    try (var server = ServerProcess.start(data, 0)) {
      AcknowledgedPuts.use(
          server,
          bucket -> {
            for (int i = 0; i < 50; i++) {
              puts.put(bucket);
            }
          });
      if (killed) {
        // Twice, because the first new position may have been read before the last puts.
        for (int i = 0; i < 2; i++) {
          byte[] before = position(data);
          AcknowledgedPuts.look(server, puts::put);
          Eventually.until(
              Duration.ofMinutes(1),
              "a new position",
              () -> !Arrays.equals(before, position(data)));
        }
        server.kill();
      }
    }
    Path segment = firstSegment(data);
    byte[] sound = Files.readAllBytes(segment);
    byte[] cut = Arrays.copyOf(sound, usedBytes(sound) - LOST_BYTES);

    for (byte[] damaged : List.of(cut, Arrays.copyOf(cut, sound.length))) {
      Files.write(segment, damaged);
      var refusal =
          assertThrows(
              ServerProcess.DidNotStartException.class, () -> ServerProcess.start(data, 0).close());
      assertEquals(ExitCode.LOCAL_FAULT, refusal.status());
      String errors = Files.readString(directory.resolve("data.err"));
      assertTrue(errors.contains(segment.getFileName().toString()), errors);
      Files.delete(directory.resolve("data.err"));
    }

    Files.write(segment, sound);
    try (var server = ServerProcess.start(data, 0)) {
      AcknowledgedPuts.look(server, puts::check);
    }
  }

  private static byte[] position(Path data) throws IOException {
    Path file = data.resolve("log").resolve("position");
    return Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
  }

  private static Path firstSegment(Path data) throws IOException {
    try (var files = Files.list(data.resolve("log"))) {
      return files
          .filter(file -> file.toString().endsWith(".segment"))
          .sorted()
          .findFirst()
          .orElseThrow();
    }
  }

  private static int usedBytes(byte[] segment) {
    int end = segment.length;
    while (segment[end - 1] == 0) {
      end--;
    }
    return end;
  }
}

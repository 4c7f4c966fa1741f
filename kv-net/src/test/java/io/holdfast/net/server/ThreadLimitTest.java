package io.holdfast.net.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ThreadLimitTest {
  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({
    "0::/pod/node, pod/node, 53, 5",
    "0::/pod/node, pod, 53, 5",
    "0::/, '', 53, 5",
    "4:pids:/node, pids/node, 53, 5",
    "4:pids:/path/on/the/host, pids, 53, 5",
    "0::/node, node, max, 9223372036854775807",
    "0::/node, other, 53, 9223372036854775807"
  })
  void shouldApplyTheLimitOfItsGroupOrAParent(
      String membership, String group, String max, long remaining) throws IOException {
    Path memberships = Files.writeString(directory.resolve("cgroup"), membership + "\n");
    Path limited = Files.createDirectories(directory.resolve("mounts").resolve(group));
    Files.writeString(limited.resolve("pids.max"), max + "\n");
    Files.writeString(limited.resolve("pids.current"), "48\n");

    assertEquals(remaining, ThreadLimit.remaining(memberships, directory.resolve("mounts")));
  }

  @ParameterizedTest
  @CsvSource({"135, 5", "100, -30", "unlimited, 9223372036854775807"})
  void shouldApplyTheSoftLimitOfItsUser(String soft, long remaining) throws IOException {
    String table = "Max cpu time   7   7   seconds\nMax processes   %s   9000   processes\n";
    Path limits = Files.writeString(directory.resolve("limits"), table.formatted(soft));
    Path load = Files.writeString(directory.resolve("loadavg"), "2.88 1.38 0.53 1/130 6172\n");

    assertEquals(remaining, ThreadLimit.remainingForUser(limits, load));
  }

  @Test
  void shouldKnowNoLimitWithoutItsFiles() {
    assertEquals(
        Long.MAX_VALUE, ThreadLimit.remainingForUser(directory.resolve("missing"), directory));
    assertEquals(Long.MAX_VALUE, ThreadLimit.remaining(directory.resolve("missing"), directory));
  }
}

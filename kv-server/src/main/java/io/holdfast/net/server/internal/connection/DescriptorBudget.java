package io.holdfast.net.server.internal.connection;

import io.holdfast.kv.internal.logging.Log;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * Limits client connections so that the store and the other nodes still get file descriptors. On
 * Linux, a quarter of the free ones, but at most 1,024, are left for them.
 */
public final class DescriptorBudget {
  private static final Log log = Log.of(DescriptorBudget.class);
  private static final String LIMIT = "Max open files";
  private static final long MAX_RESERVE = 1024;

  private DescriptorBudget() {}

  /** Returns how many of the {@code configured} connections this process can afford. */
  public static int connections(int configured) {
    return connections(configured, Path.of("/proc/self"));
  }

  /** Leaves a quarter of the free descriptors, and at most 1,024, to everything else. */
  static int connections(int configured, Path process) {
    long limit;
    long free;
    try (Stream<String> lines = Files.lines(process.resolve("limits"));
        Stream<Path> open = Files.list(process.resolve("fd"))) {
      String line = lines.filter(each -> each.startsWith(LIMIT)).findFirst().orElse(LIMIT);
      limit = Long.parseLong(line.substring(LIMIT.length()).strip().split(" ", 2)[0]);
      free = limit - open.count();
    } catch (IOException | UncheckedIOException | NumberFormatException unknown) {
      return configured; // Not Linux, or unlimited.
    }
    long affordable = Math.max(1, free - Math.min(MAX_RESERVE, free / 4));
    if (affordable >= configured) {
      return configured;
    }
    log.warn(
        "Accepting {} instead of {} connections, because the process may open only {} files:"
            + " raise that limit (ulimit -n) or lower max_connections",
        affordable,
        configured,
        limit);
    return (int) affordable;
  }
}

package io.holdfast.net.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads Linux's limits on threads: those of control groups, of version 1 or 2, and of ulimit. */
final class ThreadLimit {
  private ThreadLimit() {}

  /** Returns how many more threads may start, or {@link Long#MAX_VALUE} if no limit is known. */
  static long remaining() {
    return Math.min(
        remaining(Path.of("/proc/self/cgroup"), Path.of("/sys/fs/cgroup")),
        remainingForUser(Path.of("/proc/self/limits"), Path.of("/proc/loadavg")));
  }

  /** Counts the threads of all users, because a container cannot see all of its own user's. */
  static long remainingForUser(Path limits, Path load) {
    try {
      String limit = Files.readString(limits).split("Max processes +", 2)[1].split(" ", 2)[0];
      String threads = Files.readString(load).split("/", 2)[1].split(" ", 2)[0];
      return Long.parseLong(limit) - Long.parseLong(threads);
    } catch (IOException | RuntimeException unlimitedOrUnknown) {
      return Long.MAX_VALUE;
    }
  }

  static long remaining(Path memberships, Path mounts) {
    long remaining = Long.MAX_VALUE;
    try {
      for (String line : Files.readAllLines(memberships)) {
        String[] fields = line.split(":", 3); // The ID, the controllers and the group's path.
        Path root = mounts.resolve(fields[1]);
        Path group = Path.of(root.toString(), fields[2]);
        for (; group != null && group.startsWith(root); group = group.getParent()) {
          remaining = Math.min(remaining, remainingIn(group));
        }
      }
    } catch (IOException | RuntimeException unknown) {
      // Other systems have no such files.
    }
    return remaining;
  }

  private static long remainingIn(Path group) {
    try {
      return read(group.resolve("pids.max")) - read(group.resolve("pids.current"));
    } catch (IOException | NumberFormatException unlimited) {
      return Long.MAX_VALUE;
    }
  }

  private static long read(Path file) throws IOException {
    return Long.parseLong(Files.readAllLines(file).get(0));
  }
}

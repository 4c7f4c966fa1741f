package io.holdfast.cli.faults;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A small in-memory volume for each node, mounted in a user namespace so that it needs no root.
 * Confined to one thread, except for {@link #fill}.
 */
final class Volumes implements AutoCloseable {
  private static final long USUAL_BYTES = 2L << 30;
  private static final String MOUNT =
      """
      for n in 1 2 3; do
        mkdir v$n n$n && mount -t tmpfs -o size=$0,nr_inodes=500 tmpfs v$n &&
          mkdir v$n/data v$n/other && mount --bind v$n/data n$n || exit
      done
      echo && exec cat
      """;

  private final Path directory;
  private final Process namespace;
  private final AtomicLong names = new AtomicLong();

  private Volumes(Path directory, Process namespace) {
    this.directory = directory;
    this.namespace = namespace;
  }

  /** Returns null where user namespaces are not allowed. */
  static Volumes mount(Path directory) throws IOException {
    Process namespace =
        new ProcessBuilder("unshare", "-Urm", "sh", "-c", MOUNT, Long.toString(USUAL_BYTES))
            .directory(directory.toFile())
            .start();
    return namespace.getInputStream().read() < 0 ? null : new Volumes(directory, namespace);
  }

  /** Returns the prefix of a command that sees the volumes. */
  List<String> enter() {
    return List.of(
        "nsenter", "-t", Long.toString(namespace.pid()), "-U", "-m", "--preserve-credentials");
  }

  /** Returns the path at which this process sees a file of the namespace. */
  Path outside(Path inside) {
    return Path.of("/proc/" + namespace.pid() + "/root" + inside.toAbsolutePath());
  }

  /** Shrinks a volume, so that {@link #fill} has little to write. */
  void shrink(int node) throws IOException, InterruptedException {
    var volume = other(node).toFile();
    resize(node, volume.getTotalSpace() - volume.getFreeSpace() + (64 << 20));
  }

  /** Takes all free inodes or blocks. */
  void fill(int node, boolean inodes) {
    try {
      if (inodes) {
        while (true) {
          Files.createFile(other(node).resolve("empty" + names.incrementAndGet()));
        }
      }
      try (var out =
          Files.newOutputStream(
              other(node).resolve("large"), StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
        byte[] block = new byte[1 << 16];
        while (true) {
          out.write(block);
        }
      }
    } catch (IOException full) {
      // The size of the volume bounds both loops.
    }
  }

  /** Gives back one inode, or so many bytes. */
  void free(int node, long bytes) throws IOException {
    for (Path file : others(node).stream().limit(1).toList()) {
      if (Files.size(file) == 0) {
        Files.delete(file);
        continue;
      }
      try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
        channel.truncate(Math.max(0, channel.size() - bytes));
      }
    }
  }

  void freeAll(int node) throws IOException, InterruptedException {
    for (Path file : others(node)) {
      Files.delete(file);
    }
    resize(node, USUAL_BYTES);
  }

  private Path other(int node) {
    return outside(directory.resolve("v" + node).resolve("other"));
  }

  private List<Path> others(int node) throws IOException {
    try (var files = Files.list(other(node))) {
      return files.toList();
    }
  }

  private void resize(int node, long bytes) throws IOException, InterruptedException {
    var command = new ArrayList<>(enter());
    // With a source, mount does not repeat the present options, whose user ID is not mapped.
    command.addAll(
        List.of(
            "mount",
            "-o",
            "remount,size=" + bytes,
            "tmpfs",
            directory.resolve("v" + node).toString()));
    Exhaustion.run(command);
  }

  /** Keeps the nodes' data, for the analysis of a violation. */
  @Override
  public void close() throws IOException {
    try {
      for (int node = 1; node <= FaultCluster.NODES; node++) {
        Exhaustion.run(
            List.of(
                "cp",
                "-r",
                outside(directory.resolve("n" + node)) + "/.",
                directory.resolve("kept" + node).toString()));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      namespace.destroy();
    }
  }
}

package io.holdfast.cli.cluster.local;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/** Stores a node's process ID together with its start time, because IDs are reused. Immutable. */
record PidFile(Path path) {
  /** Start times are imprecise, because they are derived from the machine's boot time. */
  private static final Duration SAME_START = Duration.ofSeconds(10);

  void write(ProcessHandle process) throws IOException {
    long started = process.info().startInstant().map(Instant::toEpochMilli).orElse(0L);
    Files.writeString(path, process.pid() + " " + started + "\n");
  }

  /**
   * Returns the recorded process if it is still running.
   *
   * @param ports the node's ports, which tell whether it runs if the file is damaged
   */
  Optional<ProcessHandle> running(NodePorts ports) throws IOException {
    try {
      String[] parts = Files.readString(path).strip().split(" ", -1);
      var started = Instant.ofEpochMilli(Long.parseLong(parts[1]));
      return ProcessHandle.of(Long.parseLong(parts[0]))
          .filter(PidFile::isAlive)
          .filter(process -> isSameStart(process, started));
    } catch (NoSuchFileException neverStarted) {
      return Optional.empty();
    } catch (CharacterCodingException | NumberFormatException | ArrayIndexOutOfBoundsException e) {
      // The file is not synced, so a power failure can damage it.
      if (ports.areFree()) {
        return Optional.empty();
      }
      throw new LocalFaultException(
          path + " is not a valid PID file: stop the node's process, then delete the file", e);
    }
  }

  /**
   * Returns whether a process is alive. An unreaped zombie counts as dead only once all its threads
   * have exited, because the last thread releases its ports.
   */
  static boolean isAlive(ProcessHandle process) {
    return process.isAlive() && !hasEnded(process);
  }

  private static boolean hasEnded(ProcessHandle process) {
    Path kernel = Path.of("/proc", Long.toString(process.pid()));
    if (!Files.exists(kernel.resolve("stat"))) {
      return process.info().command().isEmpty();
    }
    try (Stream<Path> threads = Files.list(kernel.resolve("task"))) {
      String stat = Files.readString(kernel.resolve("stat"));
      // The state follows the parenthesized name, which may itself contain ')'; see proc(5).
      char state = stat.charAt(stat.lastIndexOf(')') + 2);
      return (state == 'Z' || state == 'X') && threads.count() <= 1;
    } catch (IOException gone) {
      return true;
    }
  }

  private static boolean isSameStart(ProcessHandle process, Instant started) {
    return process
        .info()
        .startInstant()
        .map(found -> Duration.between(found, started).abs().compareTo(SAME_START) < 0)
        .orElse(false);
  }

  void remove() throws IOException {
    Files.deleteIfExists(path);
  }
}

package io.holdfast.cli.held;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Ctrl-C, for which a terminal sends SIGINT to every process of its foreground group. */
final class TerminalInterrupt {
  private static final int SIGINT = 2;
  private static final int SIGQUIT = 3;

  private TerminalInterrupt() {}

  /**
   * Returns whether Ctrl-C is stopping this JVM, and has reached {@code command} and all its
   * processes too. Programs such as {@code timeout} leave the group.
   */
  static boolean hasReached(ProcessHandle command, ProcessTree tree) {
    Optional<String> group = foregroundGroup(ProcessHandle.current());
    return group.isPresent()
        && isHandlingSigint()
        && !ignoresSigint(command)
        && tree.running().stream()
            .allMatch(each ->
                (group.equals(foregroundGroup(each)) && !needsSigterm(each, tree))
                    || !each.isAlive());
  }

  /**
   * A shell makes its background jobs ignore SIGQUIT too, and a plain one has nothing to clean up.
   */
  private static boolean needsSigterm(ProcessHandle process, ProcessTree tree) {
    return ignoresSigint(process)
        && (tree.handlesSigterm(process) || !ProcessTree.mayHaveInMask(process, "SigIgn", SIGQUIT));
  }

  private static boolean ignoresSigint(ProcessHandle process) {
    return ProcessTree.mayHaveInMask(process, "SigIgn", SIGINT);
  }

  /** The JDK's handler thread waits for the shutdown hooks, and only its name tells the signal. */
  private static boolean isHandlingSigint() {
    return Thread.getAllStackTraces().keySet().stream()
        .anyMatch(thread -> thread.getName().equals("SIGINT handler"));
  }

  /** Returns the group of a process if that is known to be in the foreground of a terminal. */
  private static Optional<String> foregroundGroup(ProcessHandle process) {
    try {
      String stat =
          Files.readString(
              Path.of("/proc/" + process.pid() + "/stat"), StandardCharsets.ISO_8859_1);
      // After the name: state, parent, group, session, terminal and its foreground group.
      String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
      return Optional.of(fields[2]).filter(fields[5]::equals);
    } catch (IOException goneOrNoProc) {
      return Optional.empty();
    }
  }
}

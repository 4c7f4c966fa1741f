package io.holdfast.cli.held;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the processes of a command. Thread-safe.
 *
 * <p>An orphaned process no longer appears as a descendant. On systems with {@code /proc} it is
 * found by the fencing token in its environment. Once found, a process is tracked until it exits.
 */
final class ProcessTree implements StopSignals.Processes<ProcessHandle> {
  private static final Path PROCESSES = Path.of("/proc");
  private static final int SIGTERM = 15;
  static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private static final String TOKEN = "HOLDFAST_FENCING_TOKEN";

  private static final String NESTED = "HOLDFAST_NESTED_TOKENS";

  /** Bounds the wait after SIGKILL, which a process in uninterruptible I/O can outlast. */
  private static final int MAX_POLLS = 100;

  /** The command's own process, unless it is unknown. */
  private final Optional<ProcessHandle> process;

  private final String mark;

  /** Shared by all callers: a later one cannot find what an earlier one orphaned. */
  private final Set<ProcessHandle> tracked = new LinkedHashSet<>();

  /** The IDs of the processes that got SIGKILL. */
  private final Set<String> killed = ConcurrentHashMap.newKeySet();

  /**
   * The value of {@link #NESTED} in the processes of a nested command.
   *
   * @param token the token of the nested command
   * @param pid its process ID
   * @param enclosing the token of the enclosing command, or that command's whole value if it is
   *     nested too
   */
  private record Nesting(String token, String pid, String enclosing) {
    private static final Pattern VARIABLE =
        Pattern.compile(NESTED + "=(?<token>[^ \0]+) (?<pid>\\d+) (?<enclosing>[^\0]*)");

    static Optional<Nesting> find(String variables) {
      Matcher match = VARIABLE.matcher(variables);
      return match.find()
          ? Optional.of(
              new Nesting(match.group("token"), match.group("pid"), match.group("enclosing")))
          : Optional.empty();
    }

    String value() {
      return token + " " + pid + " " + enclosing;
    }
  }

  ProcessTree(Optional<ProcessHandle> process, String mark) {
    this.process = process;
    this.mark = mark;
  }

  /** Puts a token into the environment of a command that is about to start. */
  static void mark(Map<String, String> environment, String token) {
    String outer = environment.put(TOKEN, token);
    String chain = Objects.requireNonNullElse(environment.remove(NESTED), "");
    if (outer != null) {
      String enclosing = chain.startsWith(outer + " ") ? chain : outer;
      String pid = Long.toString(ProcessHandle.current().pid());
      environment.put(NESTED, new Nesting(token, pid, enclosing).value());
    }
  }

  @Override
  public boolean commandHasExited() {
    return process.filter(ProcessHandle::isAlive).isEmpty();
  }

  @Override
  public List<ProcessHandle> withDescendants(ProcessHandle root) {
    return Stream.concat(Stream.of(root), root.descendants()).toList();
  }

  @Override
  public boolean handlesSigterm(ProcessHandle handle) {
    return mayHaveInMask(handle, "Sig(Cgt|Blk)", SIGTERM);
  }

  /** Returns true if one of the named signal masks has the signal, or if that is unknown. */
  static boolean mayHaveInMask(ProcessHandle handle, String masks, int signal) {
    try {
      return Files.readAllLines(
              PROCESSES.resolve(handle.pid() + "/status"), StandardCharsets.ISO_8859_1)
          .stream()
          .filter(line -> line.matches(masks + ":.*"))
          .anyMatch(line -> new BigInteger(line.substring(7).strip(), 16).testBit(signal - 1));
    } catch (IOException goneOrNoProc) {
      return handle.isAlive();
    }
  }

  @Override
  public Predicate<ProcessHandle> startedByNow() {
    try {
      long newest =
          Long.parseLong(Files.readAllLines(PROCESSES.resolve("sys/kernel/ns_last_pid")).get(0));
      return each -> each.pid() <= newest;
    } catch (IOException | RuntimeException unknown) {
      return each -> false;
    }
  }

  /**
   * Sends SIGTERM to every process, even one that starts later, and SIGKILL after {@code grace} or
   * an interrupt. Returns when they have exited.
   */
  void terminate(Duration grace, Runnable beforeKill) {
    long deadline = System.nanoTime() + grace.toNanos();
    Set<ProcessHandle> signalled = new LinkedHashSet<>();
    for (Set<ProcessHandle> left = running(); !left.isEmpty(); left = running()) {
      left.stream().filter(signalled::add).forEach(ProcessHandle::destroy);
      if (System.nanoTime() - deadline >= 0 || !pause()) {
        beforeKill.run();
        kill();
        return;
      }
    }
  }

  /** Sleeps briefly. Returns false if interrupted. */
  private static boolean pause() {
    try {
      TimeUnit.NANOSECONDS.sleep(POLL_NANOS);
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Sends SIGKILL to all processes, and waits a limited time for them to exit. */
  void kill() {
    boolean interrupted = false;
    for (int poll = 0; poll < MAX_POLLS; poll++) {
      Set<ProcessHandle> left = running();
      if (left.isEmpty()) {
        break;
      }
      left.forEach(each -> killed.add(Long.toString(each.pid())));
      left.forEach(ProcessHandle::destroyForcibly);
      // SIGKILL is asynchronous, so even an interrupted caller has to wait.
      interrupted |= Thread.interrupted();
      LockSupport.parkNanos(POLL_NANOS);
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public synchronized Set<ProcessHandle> running() {
    if (!tracked.isEmpty()) {
      Set<ProcessHandle> alive = scan();
      if (!alive.isEmpty()) {
        return alive;
      }
      // One scan misses a process that the last one started just before it exited.
      LockSupport.parkNanos(POLL_NANOS);
    }
    return scan();
  }

  private Set<ProcessHandle> scan() {
    process.ifPresent(tracked::add);
    marked(tracked);
    Set<ProcessHandle> alive = new LinkedHashSet<>();
    for (ProcessHandle root : tracked) {
      if (root.isAlive() && alive.add(root)) {
        root.descendants().forEach(alive::add);
      }
    }
    alive.removeIf(ProcessTree::isZombie);
    tracked.clear();
    tracked.addAll(alive);
    return alive;
  }

  /** The JDK reports an exited process as alive until it is reaped: in a container, maybe never. */
  private static boolean isZombie(ProcessHandle handle) {
    try {
      String status =
          Files.readString(
              PROCESSES.resolve(handle.pid() + "/status"), StandardCharsets.ISO_8859_1);
      return status.contains("\nState:\tZ") && status.contains("\nThreads:\t1\n");
    } catch (IOException goneOrNoProc) {
      return false;
    }
  }

  private void marked(Set<ProcessHandle> found) {
    try (var folders = Files.newDirectoryStream(PROCESSES, "[0-9]*")) {
      for (Path folder : folders) {
        if (carriesMark(folder)) {
          ProcessHandle.of(Long.parseLong(folder.getFileName().toString()))
              .filter(ProcessHandle::isAlive)
              .ifPresent(found::add);
        }
      }
    } catch (IOException noSuchFolder) {
      // Without /proc, only descendants can be found.
    }
  }

  private boolean carriesMark(Path folder) {
    byte[] environment;
    try {
      environment = Files.readAllBytes(folder.resolve("environ"));
    } catch (IOException goneOrForeign) {
      return false;
    }
    // Latin-1 keeps one character for each byte, so the search is exact.
    String variables = new String(environment, StandardCharsets.ISO_8859_1);
    if (variables.contains(TOKEN + "=" + mark)) {
      return true;
    }
    // A nested command stops its own processes, unless it is killed first.
    return Nesting.find(variables)
        .filter(nested -> nested.enclosing.contains(mark) && killed.contains(nested.pid))
        .filter(nested -> variables.contains(TOKEN + "=" + nested.token))
        .isPresent();
  }
}

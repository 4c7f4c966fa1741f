package io.holdfast.cli.held;

import io.holdfast.cli.support.UserLocale;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.DaemonThreads;
import io.holdfast.kv.time.DurationText;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A command run under a lock or leadership, together with its descendants. Thread-safe.
 *
 * <p>An orphaned process no longer appears as a descendant. On systems with {@code /proc} it is
 * found by the fencing token in its environment. Once found, a process is tracked until it exits.
 */
public final class ChildProcess {
  private static final Path PROCESSES = Path.of("/proc");
  private static final int SIGTERM = 15;
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private static final String TOKEN = "HOLDFAST_FENCING_TOKEN";

  /** Under a nested command: its token, its process ID, and the enclosing tokens. */
  private static final String NESTED = "HOLDFAST_NESTED_TOKENS";

  private static final Pattern NESTED_VALUE =
      Pattern.compile(NESTED + "=([^ \0]+) (\\d+) ([^\0]*)");

  private static final Set<String> LAUNCHER_VARIABLES =
      Set.of("HOLDFAST_JVM", "HOLDFAST_SERVER_JVM", "HOLDFAST_TERMINAL");

  /** Bounds the wait after SIGKILL, which a process in uninterruptible I/O can outlast. */
  private static final int MAX_POLLS = 100;

  private final Process process;
  private final String mark;

  /**
   * Shared by all callers of {@link #terminate}: a later one cannot find what an earlier one
   * orphaned.
   */
  private final Set<ProcessHandle> tracked = new LinkedHashSet<>();

  /** The IDs of the processes that got SIGKILL. */
  private final Set<String> killed = ConcurrentHashMap.newKeySet();

  /** When the first call of {@link #stop} began. */
  private @Nullable Long stoppedNanos;

  /** The processes that {@link #stop} has signalled, and the highest ID that is not cleanup. */
  private final Set<ProcessHandle> stopped = new LinkedHashSet<>();

  private boolean signalled;

  /** When the processes that remain after the timeout get SIGKILL. */
  private @Nullable Long killNanos;

  private long newestWorker;
  private boolean killAnnounced;

  private ChildProcess(Process process, String mark) {
    this.process = process;
    this.mark = mark;
  }

  /**
   * Starts {@code command} with this process's standard streams.
   *
   * @param variable the environment variable that receives {@code held}, the lock or election name
   */
  public static ChildProcess start(
      List<String> command, String variable, String held, FencingToken token) {
    var builder = new ProcessBuilder(command).inheritIO();
    UserLocale.restore(builder.environment());
    builder.environment().keySet().removeAll(LAUNCHER_VARIABLES);
    builder.environment().put(variable, held);
    String outer = builder.environment().put(TOKEN, token.toString());
    String chain = Objects.requireNonNullElse(builder.environment().remove(NESTED), "");
    if (outer != null) {
      String enclosing = chain.startsWith(outer + " ") ? chain : outer;
      builder
          .environment()
          .put(NESTED, token + " " + ProcessHandle.current().pid() + " " + enclosing);
    }
    try {
      return new ChildProcess(builder.start(), token.toString());
    } catch (IOException e) {
      throw new InvalidArgumentException("cannot run '" + command.get(0) + "': " + reason(e), e);
    }
  }

  /** Extracts the operating system's error text from the JDK's message. */
  private static String reason(IOException failure) {
    return String.valueOf(failure.getMessage()).replaceFirst("^.*error=\\d+, ", "");
  }

  /** Waits for the command and returns its exit status, which is 128+n after signal n. */
  public int waitFor() throws InterruptedException {
    return process.waitFor();
  }

  /**
   * Stops the command while its lock is held, and waits for all its processes. Those that run now
   * get SIGTERM once, however many threads call this. Those that they start to clean up get it
   * after {@code timeout}, a second before SIGKILL. After Ctrl-C, the first signal waits until the
   * command's own process has exited.
   */
  void stop(Duration timeout) throws InterruptedException {
    boolean interrupted = TerminalInterrupt.hasReached(process.toHandle());
    if (!interrupted) {
      signalOnce();
    }
    long deadline = stopBegan() + timeout.toNanos();
    while (hasProcesses()) {
      if (System.nanoTime() - deadline >= 0 && isKillDue()) {
        announceKill(timeout, "; --stop-timeout allows more time");
        kill();
        return;
      }
      if (!process.isAlive()) {
        signalOnce();
      }
      signalLateWorkers();
      TimeUnit.NANOSECONDS.sleep(POLL_NANOS);
    }
  }

  boolean hasProcesses() {
    return !processTree().isEmpty();
  }

  private synchronized long stopBegan() {
    if (stoppedNanos == null) {
      stoppedNanos = System.nanoTime();
    }
    return stoppedNanos;
  }

  private synchronized boolean isKillDue() {
    if (killNanos == null) {
      signalled = true;
      List<ProcessHandle> spared = processTree().stream().filter(stopped::add).toList();
      spared.forEach(ProcessHandle::destroy);
      killNanos = System.nanoTime() + (spared.isEmpty() ? 0 : TimeUnit.SECONDS.toNanos(1));
    }
    return System.nanoTime() - killNanos >= 0;
  }

  private synchronized void signalOnce() {
    if (!signalled) {
      stopped.addAll(processTree());
      // Without a handler there is no cleanup, so every later process is a worker.
      newestWorker =
          stopped.stream().anyMatch(ChildProcess::handlesSigterm) ? newestPid() : Long.MAX_VALUE;
      for (ProcessHandle each : stopped) {
        each.destroy();
      }
      signalled = true;
      signalLateWorkers();
      if (newestWorker != Long.MAX_VALUE) {
        newestWorker = 0; // Process IDs wrap around, so they are compared only once.
      }
    }
  }

  /** Signals what started between the listing and the signal, which is not cleanup. */
  private synchronized void signalLateWorkers() {
    for (ProcessHandle each : processTree()) {
      if (each.pid() <= newestWorker && !stopped.contains(each)) {
        List<ProcessHandle> tree =
            newestWorker == Long.MAX_VALUE
                ? List.of(each)
                : Stream.concat(Stream.of(each), each.descendants()).toList();
        tree.stream().filter(stopped::add).forEach(ProcessHandle::destroy);
      }
    }
  }

  /** Returns true if the process catches or blocks the signal, or if that is unknown. */
  private static boolean handlesSigterm(ProcessHandle handle) {
    try {
      return Files.readAllLines(
              PROCESSES.resolve(handle.pid() + "/status"), StandardCharsets.ISO_8859_1)
          .stream()
          .filter(line -> line.matches("Sig(Cgt|Blk):.*"))
          .anyMatch(line -> new BigInteger(line.substring(7).strip(), 16).testBit(SIGTERM - 1));
    } catch (IOException goneOrNoProc) {
      return handle.isAlive();
    }
  }

  /** Returns the ID that Linux gave to a process last, or 0 if that is unknown. */
  private static long newestPid() {
    try {
      return Long.parseLong(Files.readAllLines(PROCESSES.resolve("sys/kernel/ns_last_pid")).get(0));
    } catch (IOException | RuntimeException unknown) {
      return 0;
    }
  }

  /** Prints on another thread, because a blocked standard error must not prevent the kill. */
  private synchronized void announceKill(Duration waited, String remedy) {
    if (killAnnounced) {
      return;
    }
    killAnnounced = true;
    Thread printer =
        DaemonThreads.create(
            "holdfast-kill",
            () ->
                System.err.println(
                    "holdfast: the command did not stop within %s; sending SIGKILL%s"
                        .formatted(DurationText.display(waited), remedy)));
    printer.start();
    try {
      TimeUnit.NANOSECONDS.timedJoin(printer, Math.min(5 * POLL_NANOS, waited.toNanos() / 10));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Stops the command after its lock is lost, and waits for it. Every process gets SIGTERM, even
   * one that starts later, and SIGKILL after {@code grace}. Idempotent.
   */
  public void terminate(Duration grace) {
    long deadline = System.nanoTime() + grace.toNanos();
    Set<ProcessHandle> signalled = new LinkedHashSet<>();
    for (Set<ProcessHandle> left = processTree(); !left.isEmpty(); left = processTree()) {
      left.stream().filter(signalled::add).forEach(ProcessHandle::destroy);
      if (System.nanoTime() - deadline >= 0 || !pause()) {
        announceKill(grace, "");
        kill();
        return;
      }
    }
  }

  private void kill() {
    boolean interrupted = false;
    for (int poll = 0; poll < MAX_POLLS; poll++) {
      Set<ProcessHandle> left = processTree();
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

  /** Sleeps briefly. Returns false if interrupted, which ends the grace period. */
  private boolean pause() {
    try {
      TimeUnit.NANOSECONDS.sleep(POLL_NANOS);
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private synchronized Set<ProcessHandle> processTree() {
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
    tracked.add(process.toHandle());
    marked(tracked);
    Set<ProcessHandle> alive = new LinkedHashSet<>();
    for (ProcessHandle root : tracked) {
      if (root.isAlive() && alive.add(root)) {
        root.descendants().forEach(alive::add);
      }
    }
    alive.removeIf(ChildProcess::isZombie);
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
    Matcher nested = NESTED_VALUE.matcher(variables);
    // A nested command stops its own processes, unless it is killed first.
    boolean interrupted =
        nested.find() && nested.group(3).contains(mark) && killed.contains(nested.group(2));
    String own = interrupted ? nested.group(1) : mark;
    return variables.contains(TOKEN + "=" + mark) || variables.contains(TOKEN + "=" + own);
  }
}

package io.holdfast.cli.faults;

import io.holdfast.kv.FencingToken;
import io.holdfast.locks.fencing.FenceGuard;
import io.holdfast.locks.fencing.StaleTokenException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Fenced counters that workers in other processes change under a mutex, over loopback. Each write
 * states the value that its worker read, which exposes a write between another worker's two steps.
 * Thread-safe: each connection has a thread, and a value is accessed only inside its fence.
 */
final class GuardedCounters implements AutoCloseable {
  private static final String STALE = "stale";

  /** A worker that is between its two steps, unless it is dead. */
  private record Visit(String process, long sinceNanos) {
    /** Long enough to be a deliberately slow section, but not yet near its end. */
    boolean isInTheMiddle() {
      long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sinceNanos);
      return millis >= 20 && millis < CountingWorkers.LONG_WORK.toMillis() / 2;
    }
  }

  private static final class Counter {
    final FenceGuard fence;
    volatile @Nullable Visit visit;
    long value;

    Counter(String name) {
      fence = new FenceGuard(name);
    }
  }

  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final Map<String, Counter> counters = new ConcurrentHashMap<>();
  private final Map<FencingToken, String> holders = new ConcurrentHashMap<>();
  private final Map<String, AtomicLong> changes = new ConcurrentHashMap<>();
  private final AtomicLong refused = new AtomicLong();
  private final Queue<String> violations = new ConcurrentLinkedQueue<>();

  GuardedCounters() throws IOException {
    daemon(this::accept);
  }

  int port() {
    return listener.getLocalPort();
  }

  /** How many changes the workers of one process have made. */
  long changes(String process) {
    AtomicLong made = changes.get(process);
    return made == null ? 0 : made.get();
  }

  /** How many changes all of them have made. */
  long changes() {
    return changes.values().stream().mapToLong(AtomicLong::get).sum();
  }

  /** Returns the number of requests with a stale token. */
  long refused() {
    return refused.get();
  }

  /** Returns a process with a worker that is pausing between its read and its write. */
  Optional<String> inTheMiddle() {
    return counters.values().stream()
        .flatMap(counter -> Stream.ofNullable(counter.visit))
        .filter(Visit::isInTheMiddle)
        .map(Visit::process)
        .findAny();
  }

  List<String> violations() {
    return List.copyOf(violations);
  }

  private void accept() {
    try {
      while (true) {
        Socket worker = listener.accept();
        daemon(() -> serve(worker));
      }
    } catch (IOException closed) {
      // The test has ended.
    }
  }

  private void serve(Socket worker) {
    try (worker;
        var in =
            new BufferedReader(
                new InputStreamReader(worker.getInputStream(), StandardCharsets.UTF_8));
        var out = new PrintWriter(worker.getOutputStream(), true, StandardCharsets.UTF_8)) {
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        out.println(answer(line));
      }
    } catch (IOException | InterruptedException gone) {
      // The test kills some workers.
    }
  }

  private String answer(String line) throws InterruptedException {
    if (line.startsWith("violation ")) {
      violations.add(line);
      return "noted";
    }
    String[] words = line.split(" ", -1);
    String process = words[0];
    String worker = process + " " + words[1];
    Counter counter = counters.computeIfAbsent(words[2], Counter::new);
    FencingToken token = FencingToken.parse(words[3]);
    String other = holders.putIfAbsent(token, worker);
    if (other != null && !other.equals(worker)) {
      violations.add(token + " was granted to " + other + " and to " + worker);
    }
    try {
      return Objects.requireNonNull(
          counter.fence.call(
              token,
              () -> words.length == 4 ? read(counter, process) : write(counter, process, line)));
    } catch (StaleTokenException late) {
      refused.incrementAndGet();
      return STALE;
    }
  }

  private static String read(Counter counter, String process) {
    counter.visit = new Visit(process, System.nanoTime());
    return Long.toString(counter.value);
  }

  private String write(Counter counter, String process, String line) {
    long from = Long.parseLong(line.substring(line.lastIndexOf(' ') + 1));
    if (from != counter.value) {
      violations.add("'" + line + "' passed the fence, but the counter is at " + counter.value);
    }
    counter.value = from + 1;
    counter.visit = null;
    changes.computeIfAbsent(process, first -> new AtomicLong()).incrementAndGet();
    return Long.toString(counter.value);
  }

  private static void daemon(Runnable task) {
    var thread = new Thread(task, "guarded-counters");
    thread.setDaemon(true);
    thread.start();
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }

  /** A worker's connection to the counters. Confined to its thread. */
  static final class Client {
    private final String worker;
    private final BufferedReader in;
    private final PrintWriter out;

    /** {@code worker} is the name of its process and its own, a blank between them. */
    Client(int port, String worker) throws IOException {
      var socket = new Socket(InetAddress.getLoopbackAddress(), port);
      socket.setTcpNoDelay(true);
      this.worker = worker;
      this.in =
          new BufferedReader(
              new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
      this.out = new PrintWriter(socket.getOutputStream(), true, StandardCharsets.UTF_8);
    }

    /** Adds one in two steps with {@code between} them; false when a later holder was there. */
    boolean add(String counter, FencingToken token, Duration between) throws IOException {
      String step = worker + " " + counter + " " + token;
      String value = ask(step);
      LockSupport.parkNanos(between.toNanos());
      return !value.equals(STALE) && !ask(step + " " + value).equals(STALE);
    }

    void violation(String what) throws IOException {
      ask("violation " + worker + ": " + what);
    }

    private String ask(String line) throws IOException {
      out.println(line);
      String answer = in.readLine();
      if (answer == null) {
        throw new IOException("the counters are gone");
      }
      return answer;
    }
  }
}

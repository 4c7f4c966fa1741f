package io.holdfast.election;

import io.holdfast.election.internal.TermHandler;
import io.holdfast.election.internal.TermLoop;
import io.holdfast.election.internal.partition.PartitionClient;
import io.holdfast.election.internal.partition.PartitionKeys;
import io.holdfast.election.internal.partition.Worker;
import io.holdfast.election.internal.partition.WorkerSpec;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.kv.time.Clock;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.locks.LocksOptions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.LLLL_Result;

/**
 * Claim: a partition that moves to a worker while that worker closes never runs twice at once, and
 * is neither run nor locked afterwards.
 */
@JCStressTest
@Outcome(
    id = "1, 0, true, 0",
    expect = Expect.ACCEPTABLE,
    desc = "one task at a time, and none is left")
@Outcome(expect = Expect.FORBIDDEN, desc = "two tasks, a leaked partition, or a close that hangs")
@State
@SuppressWarnings("this-escape") // jcstress may subclass a test, but overrides nothing.
public class MoveAgainstCloseTest {
  private static final Duration TTL = Duration.ofMinutes(1);

  private final Threads threads = new Threads();
  private final KeyValueStore store = InMemoryStore.open(threads);
  private final PartitionClient client =
      new PartitionClient(store, LocksOptions.on(threads).leaseTtl(TTL), () -> {});
  private final AtomicInteger running = new AtomicInteger();
  private final AtomicInteger mostRunning = new AtomicInteger();
  private final Worker from = start("a");
  private final Worker to = start("b");
  private volatile CompletableFuture<Void> closed = new CompletableFuture<>();

  public MoveAgainstCloseTest() {
    // Once both have a share, the planner no longer waits for further workers.
    threads.pass(Duration.ofSeconds(3));
  }

  private Worker start(String id) {
    var spec =
        new WorkerSpec(
            id, Duration.ZERO, Bytes.EMPTY, Set.of("p"), partition -> new Task(), List::of);
    Worker worker = client.newWorker(PartitionKeys.of("set"), spec);
    worker.start();
    return worker;
  }

  @Actor
  public void move() {
    from.closeAsync();
  }

  @Actor
  public void close() {
    closed = to.closeAsync();
  }

  @Arbiter
  public void left(LLLL_Result result) {
    result.r1 = mostRunning.get();
    result.r2 = running.get();
    result.r3 = closed.isDone();
    result.r4 = client.ownersAsync("set").join().size();
  }

  private final class Task implements TermHandler {
    private final Set<Leadership> terms = ConcurrentHashMap.newKeySet();

    @Override
    public void elected(TermLoop loop, Leadership term) {
      terms.add(term);
      mostRunning.accumulateAndGet(running.incrementAndGet(), Math::max);
    }

    @Override
    public void revoked(Leadership term, Revocation reason, Runnable afterwards) {
      // A moved term is revoked again when its hold ends.
      if (terms.remove(term)) {
        running.decrementAndGet();
      }
      afterwards.run();
    }

    @Override
    public boolean isWorker() {
      return false;
    }
  }

  /** Runs tasks on the calling thread, and timers only during the set-up. */
  private static final class Threads implements Scheduler, Clock {
    private record Timer(Duration delay, Runnable task) {}

    private final Queue<Timer> timers = new ConcurrentLinkedQueue<>();
    private volatile long nanos;

    void pass(Duration time) {
      nanos = time.toNanos();
      List.copyOf(timers).stream()
          .filter(timer -> timer.delay.compareTo(time) <= 0 && timers.remove(timer))
          .forEach(timer -> timer.task.run());
    }

    @Override
    public void execute(Runnable task) {
      task.run();
    }

    @Override
    public Cancellation schedule(Duration delay, Runnable task) {
      var timer = new Timer(delay, task);
      timers.add(timer);
      return () -> timers.remove(timer);
    }

    @Override
    public Clock clock() {
      return this;
    }

    @Override
    public long nanos() {
      return nanos;
    }

    @Override
    public Instant wallTime() {
      return Instant.EPOCH.plusNanos(nanos);
    }
  }
}

package io.holdfast.raft.internal.store;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.UnavailableException;
import io.holdfast.simulation.history.Linearizable;
import io.holdfast.simulation.history.Op;
import io.holdfast.simulation.history.Op.Kind;
import io.holdfast.simulation.history.Op.Outcome;
import io.holdfast.simulation.history.Revisions;
import io.holdfast.simulation.support.Seeds;
import io.holdfast.testkit.Eventually;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Sends reads and writes to all nodes from one thread, without waiting for their results. */
final class RandomCalls implements AutoCloseable {
  private static final int KEYS = 16;

  /** Keeps the search for a linearization small. */
  private static final int MAX_PENDING_PER_NODE = 16;

  private record Caller(Bucket bucket, Semaphore room, List<CompletableFuture<Op>> calls) {}

  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
  private final Random random = new Random(Seeds.first());
  private final List<Caller> callers = new ArrayList<>();
  private int sent;

  /** Starts the calls. Most go to the node whose number {@code leader} supplies. */
  RandomCalls(List<Bucket> nodes, IntSupplier leader) {
    for (Bucket bucket : nodes) {
      callers.add(new Caller(bucket, new Semaphore(MAX_PENDING_PER_NODE), new ArrayList<>()));
    }
    Runnable next =
        () -> {
          int node = random.nextBoolean() ? leader.getAsInt() - 1 : random.nextInt(nodes.size());
          send(callers.get(node), random.nextBoolean() ? Kind.GET : Kind.PUT, random.nextInt(KEYS));
        };
    var _ = thread.scheduleWithFixedDelay(next, 0, 3, TimeUnit.MILLISECONDS);
  }

  private void send(Caller caller, Kind kind, int keyNumber) {
    if (!caller.room().tryAcquire()) {
      return;
    }
    var call = new Call("call" + ++sent, kind, "key" + keyNumber, System.nanoTime());
    CompletionStage<Op> result =
        kind == Kind.GET
            ? caller.bucket().getAsync(call.key()).thenApply(call::read)
            : caller.bucket().putAsync(call.key(), Bytes.utf8(call.name())).thenApply(call::wrote);
    result = result.exceptionally(call::failed).whenComplete((op, e) -> caller.room().release());
    caller.calls().add(result.toCompletableFuture());
  }

  /** Ends the calls, and checks that they were linearizable and each node's writes in order. */
  List<String> violations() throws Exception {
    thread.shutdown();
    assertTrue(thread.awaitTermination(TestCluster.LONG.toSeconds(), TimeUnit.SECONDS));
    var history = new ArrayList<Op>();
    var violations = new ArrayList<String>();
    for (Caller caller : callers) {
      caller.calls().forEach(call -> Eventually.within(TestCluster.LONG, call));
      // No node may be left behind.
      TestCluster.once(() -> caller.bucket().get("key0"));
      IntStream.range(0, KEYS).forEach(key -> send(caller, Kind.GET, key));
      long latest = 0;
      for (CompletableFuture<Op> call : caller.calls()) {
        Op op = Eventually.within(TestCluster.LONG, call);
        if (op.kind() == Kind.PUT || op.outcome() == Outcome.OK) {
          history.add(op);
        }
        if (op.kind() == Kind.PUT && op.outcome() == Outcome.OK) {
          if (op.revision() <= latest) {
            violations.add(op + " was sent after revision " + latest);
          }
          latest = op.revision();
        }
      }
    }
    violations.addAll(Linearizable.violations(history));
    violations.addAll(Revisions.violations(history));
    return violations;
  }

  @Override
  public void close() {
    thread.shutdown();
  }

  /** A write stores the call's name. */
  private record Call(String name, Kind kind, String key, long began) {
    Op wrote(long revision) {
      return ended(name, Outcome.OK, revision);
    }

    Op read(Optional<Entry> found) {
      return found
          .map(entry -> ended(entry.value().utf8(), Outcome.OK, entry.revision()))
          .orElseGet(() -> ended(null, Outcome.OK, 0));
    }

    Op failed(Throwable failure) {
      boolean unwritten = failure.getCause() instanceof UnavailableException;
      return ended(name, unwritten ? Outcome.FAIL : Outcome.UNKNOWN, 0);
    }

    private Op ended(@Nullable String value, Outcome outcome, long revision) {
      return new Op(name, kind, key, value, null, outcome, revision, began, System.nanoTime());
    }
  }
}

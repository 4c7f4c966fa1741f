package io.holdfast.junit.stop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Entry;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.Waiting;
import io.holdfast.testkit.Eventually;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

/** One caller of one recipe, stopped in one way at one stage. */
record StopScenario(Recipe recipe, Stop stop, Stage stage) {
  private static final Duration BOUND = Duration.ofSeconds(40);

  /** Longer than {@link #BOUND}, so that expiry cannot hide a missing release. */
  private static final Duration LONG_TTL = Duration.ofMinutes(2);

  private static final Duration SHORT_TTL = Duration.ofSeconds(3);

  enum Stop {
    CANCEL,
    TIMEOUT,
    COMPLETE,
    INTERRUPT,
    THROWING_CALLBACK,
    CLOSE,
    /** An interrupted thread closes the client and then the store. */
    INTERRUPTED_CLOSE,
    /** The store is closed under the client, whose lease must then expire. */
    STORE_CLOSE;

    boolean endsOnlyTheCall() {
      return this != CLOSE && this != INTERRUPTED_CLOSE && this != STORE_CLOSE;
    }
  }

  enum Stage {
    BEFORE_REQUEST,
    QUEUED,
    BEING_GRANTED,
    HELD
  }

  /**
   * Runs the scenario.
   *
   * @param shared the store of the other callers
   * @param own the store of the caller that stops
   * @param disconnect closes {@code own} unless it is {@code shared}
   */
  void run(KeyValueStore shared, KeyValueStore own, Runnable disconnect) throws Exception {
    try (var other = new Client(shared, bucket(), LONG_TTL);
        var caller = new Client(own, bucket(), stop == Stop.STORE_CLOSE ? SHORT_TTL : LONG_TTL)) {
      var granted = new CompletableFuture<Void>();
      Recipe.Call blocker = recipe.isRendezvous() ? null : serve(recipe.blocker(), other);
      var arrival = new CompletableFuture<?>[] {new CompletableFuture<>()};
      Runnable unblock =
          blocker == null
              ? () -> arrival[0] = recipe.arrive(other)
              : () -> blocker.end(StopScenario::cancel);
      // A party that gives up on its way in breaks the round, so the others must be waiting by
      // then.
      boolean breaksRound = recipe == Recipe.BARRIER && stage == Stage.BEFORE_REQUEST;
      if (breaksRound) {
        unblock.run();
        Eventually.until(BOUND, "the other party waits", () -> !owned(shared).isEmpty());
      }
      int before = owned(shared).size();

      if (stage == Stage.BEFORE_REQUEST) {
        caller.holdBack();
      }
      Recipe.Call call = start(caller, granted);
      if (stage != Stage.BEFORE_REQUEST && recipe != Recipe.LATCH) {
        Eventually.until(BOUND, "the caller is queued", () -> owned(shared).size() > before);
      }
      if (stage == Stage.BEING_GRANTED) {
        caller.holdBack();
        unblock.run();
      } else if (stage == Stage.HELD) {
        unblock.run();
        Eventually.within(BOUND, granted);
      }

      caller.resumeSoon();
      stop(caller, call, disconnect);
      if (breaksRound) {
        if (stop.endsOnlyTheCall()) {
          Eventually.until(BOUND, "the round passes or breaks", () -> arrival[0].isDone());
        }
      } else if (stage == Stage.BEFORE_REQUEST || stage == Stage.QUEUED) {
        unblock.run();
      }
      if (stop == Stop.THROWING_CALLBACK) {
        Eventually.within(BOUND, granted);
        if (!recipe.retries()) {
          serveNext(other);
        }
        // Candidates keep campaigning until they are closed.
        call.end(StopScenario::cancel);
      }
      arrival[0].cancel(true);
      if (recipe.isSection()
          && granted.isDone()
          && (stop == Stop.CLOSE || stop == Stop.INTERRUPTED_CLOSE)) {
        endKeptLease(shared);
      }

      Eventually.until(BOUND, "nothing remains in the store", () -> owned(shared).isEmpty());
      serveNext(other);
    } finally {
      disconnect.run();
    }
  }

  /** A cancelled stage keeps its lock until the lease ends, which this brings forward. */
  private void endKeptLease(KeyValueStore store) throws InterruptedException {
    List<Entry> kept = owned(store);
    assertEquals(1, kept.size(), "the keys of a cancelled stage");
    store.bucket(bucket()).delete(kept.get(0).owner().orElseThrow().key());
  }

  private Recipe.Call start(Client caller, CompletableFuture<Void> granted) {
    Runnable work =
        () -> {
          granted.complete(null);
          if (stop == Stop.THROWING_CALLBACK) {
            throw new IllegalStateException("the callback fails");
          }
        };
    if (stop != Stop.INTERRUPT) {
      return recipe.start(caller, work);
    }
    var stillInterrupted = new CompletableFuture<Boolean>();
    var thread =
        new Thread(() -> {
          recipe.useUntilInterrupted(caller, work);
          stillInterrupted.complete(Thread.currentThread().isInterrupted());
        });
    thread.start();
    return how -> {
      thread.interrupt();
      assertTrue(Eventually.within(BOUND, stillInterrupted), "the interrupt status was cleared");
    };
  }

  private void stop(Client caller, Recipe.Call call, Runnable disconnect) {
    switch (stop) {
      case CANCEL, INTERRUPT -> call.end(StopScenario::cancel);
      case TIMEOUT -> call.end(future -> future.completeExceptionally(new TimeoutException()));
      case COMPLETE -> call.end(future -> future.complete(null));
      case THROWING_CALLBACK -> {}
      case CLOSE -> caller.closeClients();
      case INTERRUPTED_CLOSE -> {
        Thread.currentThread().interrupt();
        caller.closeClients();
        disconnect.run();
        assertTrue(Thread.interrupted(), "the interrupt status was cleared");
      }
      case STORE_CLOSE -> disconnect.run();
    }
  }

  private static void cancel(CompletableFuture<?> future) {
    future.cancel(true);
  }

  private void serveNext(Client other) {
    if (recipe.isRendezvous()) {
      var passed = new CompletableFuture<Void>();
      recipe.start(other, () -> passed.complete(null));
      Eventually.within(BOUND, recipe.arrive(other));
      Eventually.within(BOUND, passed);
    } else {
      serve(recipe.blocker(), other).end(StopScenario::cancel);
    }
  }

  private static Recipe.Call serve(Recipe recipe, Client client) {
    var granted = new CompletableFuture<Void>();
    Recipe.Call call = recipe.start(client, () -> granted.complete(null));
    Eventually.within(BOUND, granted);
    return call;
  }

  /** Returns the holds, tickets and participants: everything that a lease keeps alive. */
  private List<Entry> owned(KeyValueStore store) throws InterruptedException {
    try {
      var bucket = Waiting.on(store.bucketAsync(bucket()));
      return Waiting.on(bucket.entriesAsync(">")).items().stream()
          .filter(entry -> entry.owner().isPresent())
          .toList();
    } catch (NotFoundException notCreatedYet) {
      return List.of();
    }
  }

  private String bucket() {
    return recipe + "-" + stop + "-" + stage;
  }
}

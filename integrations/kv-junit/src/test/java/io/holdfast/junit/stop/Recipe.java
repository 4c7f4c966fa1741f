package io.holdfast.junit.stop;

import io.holdfast.election.Leadership;
import io.holdfast.election.Revocation;
import io.holdfast.election.TermListener;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.HoldfastException;
import io.holdfast.locks.Acquirable;
import io.holdfast.locks.Hold;
import io.holdfast.locks.LockOwnershipException;
import io.holdfast.locks.ThreadOwnedLock;
import io.holdfast.locks.ThreadOwnedReadWriteLock;
import io.holdfast.schedule.Job;
import io.holdfast.schedule.JobOptions;
import io.holdfast.testkit.Eventually;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.function.Function;

/** Every recipe, used the way its documentation shows. */
enum Recipe {
  MUTEX,
  MULTI_LOCK,
  READ_LOCK,
  WRITE_LOCK,
  SEMAPHORE,
  SEVERAL_PERMITS,
  MUTEX_VIEW,
  READ_VIEW,
  WRITE_VIEW,
  DOWNGRADED_VIEW,
  MUTEX_SECTION,
  READ_SECTION,
  WRITE_SECTION,
  SEMAPHORE_SECTION,
  CAMPAIGN,
  CANDIDACY,
  LEADER_TASK,
  JOBS,
  SPREAD_JOBS,
  PARTITION,
  LATCH,
  BARRIER;

  private static final String NAME = "a";
  private static final Duration LONG = Duration.ofMinutes(5);

  /** A call in progress. */
  interface Call {
    /** Ends the call's future with {@code how}, and closes whatever the caller was given. */
    void end(Consumer<CompletableFuture<?>> how);
  }

  /** Returns a recipe whose holder makes this one wait. */
  Recipe blocker() {
    return switch (this) {
      case READ_LOCK, READ_SECTION, READ_VIEW, DOWNGRADED_VIEW -> WRITE_LOCK;
      default -> this;
    };
  }

  /** Returns whether a caller waits for others to arrive rather than for a holder to leave. */
  boolean isRendezvous() {
    return this == LATCH || this == BARRIER;
  }

  boolean isSection() {
    return name().endsWith("_SECTION");
  }

  /** Returns whether work that fails keeps its hold, and runs again. */
  boolean retries() {
    return this == JOBS || this == SPREAD_JOBS || this == PARTITION;
  }

  /** Lets the waiter of a latch or barrier pass. */
  CompletableFuture<?> arrive(Client client) {
    return this == LATCH
        ? client.locks.latch(NAME, 1).countDownAsync("only")
        : client.locks.cyclicBarrier(NAME, 2).awaitAsync(LONG);
  }

  /** Starts the asynchronous form. {@code work} runs once it is granted. */
  Call start(Client client, Runnable work) {
    var locks = client.locks;
    var election = client.elections.election(NAME);
    return switch (this) {
      case MUTEX -> owning(locks.mutex(NAME).acquireAsync(LONG), work);
      case MULTI_LOCK -> owning(locks.multiLock(NAME, "b").acquireAsync(LONG), work);
      case READ_LOCK, WRITE_LOCK, SEMAPHORE, SEVERAL_PERMITS ->
          owning(shared(client).acquireAsync(LONG), work);
      case MUTEX_VIEW, READ_VIEW, WRITE_VIEW, DOWNGRADED_VIEW -> onOwnThread(client, work);
      case MUTEX_SECTION -> section(work, task -> locks.mutex(NAME).whileHeldAsync(LONG, task));
      case READ_SECTION, WRITE_SECTION, SEMAPHORE_SECTION ->
          section(work, task -> shared(client).whileHeldAsync(LONG, task));
      case CAMPAIGN -> owning(election.campaignAsync(Bytes.EMPTY), work);
      case CANDIDACY -> closing(election.startCandidacy(Bytes.EMPTY, onElected(work))::close);
      case LEADER_TASK -> closing(election.runWhileLeader(Bytes.EMPTY, term -> block(work))::close);
      case PARTITION -> {
        // Workers with one name share an assignment, so the second queues behind the first.
        var set = client.partitions.of("set", List.of(NAME)).as("worker", Duration.ZERO);
        yield closing(set.run((partition, hold) -> block(work))::close);
      }
      case JOBS, SPREAD_JOBS -> {
        var jobs = client.newJobs();
        jobs.start(
            this == JOBS ? JobOptions.DEFAULT.onLeader() : JobOptions.DEFAULT.spread(),
            Job.every(NAME, Duration.ofSeconds(1), run -> block(work)));
        yield closing(jobs::close);
      }
      case LATCH -> owning(locks.latch(NAME, 1).awaitAsync(LONG), work);
      case BARRIER -> owning(locks.cyclicBarrier(NAME, 2).awaitAsync(LONG), work);
    };
  }

  /** Uses the blocking form until the thread is interrupted, and cleans up with the flag set. */
  void useUntilInterrupted(Client client, Runnable work) {
    Runnable cleanup = () -> {};
    try {
      Object result = await(client, work);
      cleanup = () -> close(result);
      block(result instanceof Call ? () -> {} : work);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    } finally {
      cleanup.run();
    }
  }

  private Object await(Client client, Runnable work) throws InterruptedException {
    var locks = client.locks;
    return switch (this) {
      case MUTEX -> locks.mutex(NAME).acquire(LONG);
      case MULTI_LOCK -> locks.multiLock(NAME, "b").acquire(LONG);
      case READ_LOCK, WRITE_LOCK, SEMAPHORE, SEVERAL_PERMITS -> shared(client).acquire(LONG);
      case MUTEX_SECTION -> locks.mutex(NAME).whileHeld(LONG, held -> block(work));
      case MUTEX_VIEW -> lock(locks.mutex(NAME).asLock());
      case READ_VIEW -> lock(locks.readWriteLock(NAME).asLock().readLock());
      case WRITE_VIEW -> lock(locks.readWriteLock(NAME).asLock().writeLock());
      case DOWNGRADED_VIEW -> downgrade(locks.readWriteLock(NAME).asLock());
      case CAMPAIGN -> client.elections.election(NAME).campaign(Bytes.EMPTY);
      case LATCH -> locks.latch(NAME, 1).await(LONG);
      case BARRIER -> locks.cyclicBarrier(NAME, 2).await(LONG);
      default -> start(client, work);
    };
  }

  private Acquirable shared(Client client) {
    return switch (this) {
      case READ_LOCK, READ_SECTION -> client.locks.readWriteLock(NAME).readLock();
      case WRITE_LOCK, WRITE_SECTION -> client.locks.readWriteLock(NAME).writeLock();
      case SEVERAL_PERMITS -> client.locks.semaphore(NAME, 4).permits(3);
      default -> client.locks.semaphore(NAME, 1);
    };
  }

  /** A view has no asynchronous form, so its caller is a thread that an interrupt ends. */
  private Call onOwnThread(Client client, Runnable work) {
    var ended = new CompletableFuture<Void>();
    var thread =
        new Thread(() -> {
          try {
            useUntilInterrupted(client, work);
          } catch (HoldfastException | IllegalStateException closedOrFailedWork) {
            // The scenario checks what is left in the store.
          } finally {
            ended.complete(null);
          }
        });
    thread.start();
    client.onClose(thread::interrupt);
    return how -> {
      thread.interrupt();
      Eventually.within(LONG, ended);
    };
  }

  @SuppressWarnings("LockNotBeforeTry") // The caller closes the result.
  private static AutoCloseable lock(ThreadOwnedLock lock) throws InterruptedException {
    lock.lockInterruptibly();
    // A client that closes keeps the lock until this thread has stopped and unlocked it.
    Thread holder = Thread.currentThread();
    lock.currentHold().onLost(reason -> holder.interrupt());
    return () -> {
      try {
        lock.unlock();
      } catch (LockOwnershipException lost) {
        // The scenario checks what is left in the store.
      }
    };
  }

  private static AutoCloseable downgrade(ThreadOwnedReadWriteLock both)
      throws InterruptedException {
    AutoCloseable writing = lock(both.writeLock());
    try {
      return lock(both.readLock());
    } finally {
      close(writing);
    }
  }

  private static Call owning(CompletableFuture<?> request, Runnable work) {
    var _ =
        request.thenAccept(grant -> {
          try {
            if (grant != null) {
              work.run();
            }
          } catch (RuntimeException failure) {
            close(grant);
          }
        });
    return how -> {
      how.accept(request);
      if (!request.isCompletedExceptionally()) {
        close(request.join());
      }
    };
  }

  /** A task that has started keeps its lock, so the caller that stops also ends its task. */
  private static Call section(
      Runnable work,
      Function<Function<Hold, CompletableFuture<Void>>, CompletableFuture<Void>> start) {
    var task = new CompletableFuture<Void>();
    CompletableFuture<Void> result =
        start.apply(held -> {
          work.run();
          return task;
        });
    return how -> {
      how.accept(result);
      task.complete(null);
    };
  }

  private static Call closing(Runnable close) {
    return how -> close.run();
  }

  private static void close(Object grant) {
    if (grant instanceof Call call) {
      call.end(future -> future.cancel(true));
    } else if (grant instanceof AutoCloseable closeable) {
      try {
        closeable.close();
      } catch (Exception e) {
        throw new AssertionError(e);
      }
    }
  }

  private static boolean block(Runnable work) throws InterruptedException {
    work.run();
    new CountDownLatch(1).await();
    return true;
  }

  private static TermListener onElected(Runnable work) {
    return new TermListener() {
      @Override
      public void onElected(Leadership term) {
        work.run();
      }

      @Override
      public void onRevoked(Leadership term, Revocation reason) {}
    };
  }
}

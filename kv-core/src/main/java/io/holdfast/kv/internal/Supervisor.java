package io.holdfast.kv.internal;

import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.thread.Mailbox;
import io.holdfast.kv.time.Clock;
import io.holdfast.kv.time.Scheduler;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Brings a client back after an {@link Error} has ended one of its tasks half way, as a full heap
 * can at any allocation. Thread-safe.
 *
 * <p>The client takes its mailbox and scheduler from here, so that errors are noticed. Once a
 * second, on a timer that no failure stops, the client recovers if there was one, and checks its
 * deadlines. The checks find what an error has swallowed unnoticed, for example inside a future.
 */
public final class Supervisor {
  /** The time between checks. */
  public static final Duration PERIOD = Duration.ofSeconds(1);

  /** A reply that takes longer has been swallowed, because no request timeout exceeds a minute. */
  public static final Duration REPLY_TIMEOUT = Duration.ofSeconds(70);

  /** What is supervised. Both methods run in the mailbox, and must tolerate failing half way. */
  public interface Client {
    /** Restarts from a known state. It is called again until it returns normally. */
    void recover(Error cause);

    /** Does whatever is overdue. */
    void check();
  }

  private static final Log log = Log.of(Supervisor.class);

  private final String name;
  private final Scheduler unsupervised;
  private final Scheduler scheduler = new ReportingScheduler();
  private final Mailbox mailbox;
  private final AtomicReference<@Nullable Error> unhandled = new AtomicReference<>();
  private final AtomicBoolean queued = new AtomicBoolean();
  private final Set<Client> attached = new LinkedHashSet<>();
  private volatile @Nullable Error recovering;
  private volatile Scheduler.Cancellation timer = () -> {};
  private volatile boolean closed;

  /**
   * Creates a supervisor without starting it.
   *
   * @param name the client in log messages, such as "the lock client"
   */
  public Supervisor(String name, Scheduler scheduler) {
    this(name, scheduler, threads -> threads);
  }

  /** Creates a supervisor whose mailbox runs on an executor that is derived from the scheduler. */
  public Supervisor(String name, Scheduler scheduler, UnaryOperator<Executor> mailboxThreads) {
    this.name = name;
    this.unsupervised = scheduler;
    this.mailbox = new Mailbox(mailboxThreads.apply(this.scheduler), this::failed);
  }

  public Mailbox mailbox() {
    return mailbox;
  }

  /** Returns a scheduler that reports its own errors and those of its tasks. */
  public Scheduler scheduler() {
    return scheduler;
  }

  /** Starts the checks. Call once. */
  public void start(Client client) {
    Runnable inspection = () -> inspect(client);
    timer = unsupervised.repeat(PERIOD, () -> enqueue(inspection));
    if (closed) {
      timer.cancel();
    }
  }

  /** Supervises a part of the client too, after the client itself. Runs in the mailbox. */
  void attach(Client part) {
    attached.add(part);
  }

  void detach(Client part) {
    attached.remove(part);
  }

  /** Ends the checks. Idempotent. */
  public void close() {
    closed = true;
    timer.cancel();
  }

  /** Reports an error, without allocating memory. */
  public void failed(Error error) {
    unhandled.set(error);
  }

  /** Returns a task that reports the errors of {@code task}, for threads of other executors. */
  public Runnable guard(Runnable task) {
    return () -> {
      try {
        task.run();
      } catch (Error e) {
        failed(e);
        throw e;
      }
    };
  }

  /** Returns the error from which the client has yet to recover, or null. */
  public @Nullable Error failure() {
    Error error = unhandled.get();
    return error == null ? recovering : error;
  }

  private void enqueue(Runnable inspection) {
    if (queued.compareAndSet(false, true)) {
      try {
        mailbox.runUrgent(inspection);
      } catch (Error e) {
        queued.set(false);
      }
    }
  }

  private void inspect(Client client) {
    queued.set(false);
    if (closed) {
      return;
    }
    Error cause = failure();
    if (cause != null) {
      recovering = cause;
      unhandled.set(null);
      client.recover(cause);
      List.copyOf(attached).forEach(part -> part.recover(cause));
      recovering = null;
    }
    try {
      if (cause != null) {
        log.error("Restarted {} after an error", name, cause);
      }
      client.check();
      List.copyOf(attached).forEach(Client::check);
    } catch (Error e) {
      // Nothing is lost: the next check starts over.
    }
  }

  private final class ReportingScheduler implements Scheduler {
    @Override
    public Clock clock() {
      return unsupervised.clock();
    }

    @Override
    public void execute(Runnable task) {
      try {
        unsupervised.execute(guard(task));
      } catch (Error e) {
        failed(e);
        throw e;
      }
    }

    @Override
    public Cancellation schedule(Duration delay, Runnable task) {
      try {
        return unsupervised.schedule(delay, guard(task));
      } catch (Error e) {
        failed(e);
        throw e;
      }
    }

    @Override
    public Cancellation repeat(Duration period, Runnable task) {
      return unsupervised.repeat(period, guard(task));
    }
  }
}

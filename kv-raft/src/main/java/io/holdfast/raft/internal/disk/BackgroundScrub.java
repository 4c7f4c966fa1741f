package io.holdfast.raft.internal.disk;

import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.raft.internal.listener.ScrubReport;
import io.holdfast.raft.internal.listener.StorageListener;
import io.holdfast.raft.internal.options.ScrubOptions;
import io.holdfast.raft.internal.storage.check.ScrubPass;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Periodically verifies a running node's files at a limited rate (guarantee G12). Runs on scheduler
 * threads, never the append or apply thread. Guarded by its lock.
 *
 * <p>Corruption stops the node: its memory is still correct, but a restart or a peer reading the
 * log would be missing acknowledged data.
 */
public final class BackgroundScrub implements AutoCloseable {
  private static final Log logger = Log.of(BackgroundScrub.class);

  /** Bounds {@link #close}, since a hung disk can block a read forever. */
  private static final Duration CLOSE_WAIT = Duration.ofSeconds(1);

  private final Scheduler scheduler;
  private final ScrubOptions options;
  private final Supplier<ScrubPass> passes;
  private final StorageListener listener;
  private final Consumer<? super HoldfastException> onDamage;
  private final ReentrantLock lock = new ReentrantLock();

  private @Nullable ScrubPass pass;
  private long startNanos;
  private Scheduler.Cancellation pending = () -> {};
  private volatile boolean closed;

  /** Creates a scrubber. {@code onDamage} is called at most once, with no lock held. */
  public BackgroundScrub(
      Scheduler scheduler,
      ScrubOptions options,
      Supplier<ScrubPass> passes,
      StorageListener listener,
      Consumer<? super HoldfastException> onDamage) {
    this.scheduler = scheduler;
    this.options = options;
    this.passes = passes;
    this.listener = listener;
    this.onDamage = onDamage;
  }

  public void start() {
    lock.lock();
    try {
      schedule(options.period());
    } finally {
      lock.unlock();
    }
  }

  private void schedule(Duration delay) {
    if (!closed) {
      pending = scheduler.schedule(delay, this::step);
    }
  }

  private void step() {
    HoldfastException damage = null;
    lock.lock();
    try {
      if (!closed) {
        verifyChunk();
      }
    } catch (HoldfastException e) {
      damage = closed ? null : e;
      end();
    } catch (RuntimeException | Error e) {
      abortPass(e);
    } finally {
      lock.unlock();
    }
    if (damage != null) {
      listener.damageFound();
      onDamage.accept(damage);
    }
  }

  /** Abandons the pass after a failure unrelated to the files, such as running out of memory. */
  private void abortPass(Throwable reason) {
    logger.error(
        "Scrub aborted; the next pass starts in {}",
        DurationText.display(options.period()),
        reason);
    dropPass();
    schedule(options.period());
  }

  private void verifyChunk() {
    var current = pass;
    if (current == null) {
      current = passes.get();
      pass = current;
      startNanos = scheduler.clock().nanos();
    }
    int bytes = current.next();
    if (bytes > 0) {
      schedule(Duration.ofNanos((long) (bytes * 1e9 / options.bytesPerSecond())));
      return;
    }
    pass = null;
    report(current);
    schedule(options.period());
  }

  private void report(ScrubPass over) {
    var took = Duration.ofNanos(scheduler.clock().nanos() - startNanos);
    logger.info(
        "Scrub: verified {} files ({} bytes) in {}; the next pass starts in {}",
        over.files(),
        over.bytes(),
        DurationText.display(took),
        DurationText.display(options.period()));
    listener.scrubbed(new ScrubReport(over.files(), over.bytes(), took));
  }

  private void end() {
    closed = true;
    pending.cancel();
    dropPass();
  }

  private void dropPass() {
    ScrubPass dropped = pass;
    pass = null;
    if (dropped != null) {
      dropped.close();
    }
  }

  /** Stops scrubbing and briefly waits for the current read. Idempotent. */
  @Override
  public void close() {
    closed = true;
    boolean entered = false;
    try {
      entered = lock.tryLock(CLOSE_WAIT.toMillis(), TimeUnit.MILLISECONDS);
      if (entered) {
        end();
      } else {
        logger.warn(
            "The scrub is still waiting for the disk after {}", DurationText.display(CLOSE_WAIT));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      if (entered) {
        lock.unlock();
      }
    }
  }
}

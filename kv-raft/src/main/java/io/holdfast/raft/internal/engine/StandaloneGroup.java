package io.holdfast.raft.internal.engine;

import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.kv.internal.thread.DaemonThreads;
import io.holdfast.raft.internal.storage.LogRecord;
import io.holdfast.raft.internal.storage.VoteFile.Vote;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * A group whose only voter has always been this node, so a local sync is a quorum. One thread
 * appends, applies and acknowledges each entry without JRaft, while the next batch fills.
 *
 * <p>It writes the same files as JRaft: the vote before any entry of a term, a configuration at the
 * start of each term, and identical snapshots. Either can therefore open the other's data.
 *
 * <p>Thread-safe. Mutable state is confined to {@link #thread}.
 */
public final class StandaloneGroup implements ConsensusGroup {
  private static final Log logger = Log.of(StandaloneGroup.class);

  /** Bounds {@link #close}, since a hung disk can block the thread forever. */
  private static final Duration CLOSE_WAIT = Duration.ofSeconds(5);

  private final Member self;
  private final GroupStorage storage;
  private final GuardedLog log;
  private final FailureRecordingReplica replica;
  private final StandaloneSnapshots snapshots;
  private final TaskQueue tasks = new TaskQueue();
  private final Thread thread = DaemonThreads.create("holdfast-log", this::run);

  /** The last entry, which is durable and applied. */
  private long last;

  /** The term this node leads in; 0 before it leads, and after a failure. */
  private long term;

  private volatile boolean closed;

  private StandaloneGroup(
      GroupSettings settings, GroupStorage storage, Executor background, Replica replica) {
    this.self = settings.self();
    this.storage = storage;
    this.replica = new FailureRecordingReplica(replica);
    this.log = new GuardedLog(storage.log(), this.replica);
    this.snapshots =
        new StandaloneSnapshots(
            self,
            storage,
            log,
            background,
            this.replica,
            new StandaloneSnapshots.Group() {
              @Override
              public void step(Consumer<StandaloneSnapshots.Status> step, Runnable late) {
                submit(() -> step.accept(status()), late);
              }

              @Override
              public void stop(String what, Throwable cause) {
                StandaloneGroup.this.stop(what, cause);
              }
            });
  }

  /** Opens the group. The stored configurations must contain no other voter. */
  public static StandaloneGroup open(
      GroupSettings settings, GroupStorage storage, Executor background, Replica replica) {
    var group = new StandaloneGroup(settings, storage, background, replica);
    group.thread.start();
    return group;
  }

  private void run() {
    try {
      begin();
    } catch (RuntimeException | IOException | Error e) {
      stop("startup failed", e);
    }
    for (Runnable task = tasks.take(); task != null; task = tasks.take()) {
      try {
        task.run();
      } catch (RuntimeException | Error e) {
        term = 0;
        stop("a log task failed unexpectedly", e);
      }
    }
  }

  private void begin() throws IOException {
    restore();
    // Persist the term before its entries, so that a stale vote file is detectable (guarantee G13).
    long next = storage.vote().read().term() + 1;
    storage.vote().write(new Vote(next, PeerIds.of(self).toString()));
    replay();
    if (log.append(() -> List.of(LogEntryCodec.configuration(last + 1, next, PeerIds.of(self))))) {
      last++;
      term = next;
      replica.leading(next);
    }
  }

  private void restore() throws IOException {
    var latest = storage.snapshots().latest().orElse(null);
    if (latest == null) {
      return;
    }
    try (var content = latest.content()) {
      replica.restore(content);
    }
    last = latest.meta().lastIncludedIndex();
    snapshots.restored(last);
    if (storage.log().lastIndex() < last) {
      // With relaxed durability, the snapshot can survive a crash that loses the end of the log.
      log.reset(last + 1);
    }
  }

  private void replay() {
    for (long end = storage.log().lastIndex(); last < end; last++) {
      LogRecord found = storage.log().read(last + 1);
      if (found == null) {
        throw new IllegalStateException("the log does not hold entry " + (last + 1));
      }
      if (found.kind() == LogEntryCodec.DATA) {
        replica.apply(found.index(), found.term(), ByteBuffer.wrap(found.data()), null);
      }
    }
  }

  @Override
  public void propose(long expectedTerm, byte[] entry, Proposal proposal) {
    submit(() -> write(expectedTerm, entry, proposal));
  }

  private void submit(Runnable task) {
    if (tasks.offer(task)) {
      LockSupport.unpark(thread);
    }
  }

  /** Submits a task, or runs {@code late} if the group has closed. */
  private void submit(Runnable task, Runnable late) {
    if (tasks.offer(task, late)) {
      LockSupport.unpark(thread);
    }
  }

  private void write(long expectedTerm, byte[] entry, Proposal proposal) {
    if (term == 0 || term != expectedTerm || closed) {
      proposal.failed(() ->
          new UnavailableException(
              "not written: "
                  + self
                  + " is not the leader in term "
                  + expectedTerm
                  + "; try again"));
      return;
    }
    try {
      if (replica.refused(proposal)) {
        // All earlier entries are durable and applied, so the rejection needs no log entry.
        proposal.committed();
        return;
      }
    } catch (RuntimeException | Error e) {
      stop("the conditions of a write could not be evaluated", e);
      fail(proposal, "the node is stopping");
      return;
    }
    if (!log.append(() -> List.of(new LogRecord(last + 1, term, LogEntryCodec.DATA, entry)))) {
      fail(proposal, "the log could not be written");
      return;
    }
    last++;
    try {
      replica.apply(last, term, ByteBuffer.wrap(entry), proposal);
    } catch (RuntimeException | Error e) {
      stop("entry " + last + " could not be applied", e);
      fail(proposal, "the log entry could not be applied");
      return;
    }
    // Signal the commit last, so that more commands can join the next batch.
    proposal.committed();
  }

  private void fail(Proposal proposal, String reason) {
    term = 0;
    proposal.failed(() ->
        new IndeterminateException(
            "it is not known whether the commands took effect: "
                + reason
                + "; read the key before retrying"));
  }

  @Override
  public void ask(Member peer, byte[] request, Duration timeout, PeerAnswer answer) {
    answer.notSent("a standalone node has no peers");
  }

  @Override
  public long committed() {
    return storage.log().lastIndex();
  }

  @Override
  public boolean learnCommitted(Member leader, long term, long committed) {
    return false;
  }

  @Override
  public Optional<Voters> voters() {
    return Optional.empty();
  }

  @Override
  public boolean hasDeadThread() {
    return !thread.isAlive() && !closed;
  }

  @Override
  public boolean isSoleVoter() {
    return true;
  }

  @Override
  public void confirmReads(ReadConfirmation confirmation) {
    submit(
        () -> {
          if (term != 0) {
            confirmation.confirmed();
          } else {
            confirmation.failed(() ->
                new UnavailableException(
                    "the read could not be confirmed: " + self + " has stopped"));
          }
        },
        () ->
            confirmation.failed(
                () -> new UnavailableException("the store is closing; open it again to read")));
  }

  @Override
  public void takeSnapshot(Runnable done) {
    submit(() -> snapshots.capture(status(), done), done);
  }

  @Override
  public void makeRoom(Runnable done) {
    Runnable cut = () -> submit(() -> snapshots.compactToLatest(status(), done), done);
    submit(() -> snapshots.capture(status(), cut), cut);
  }

  private StandaloneSnapshots.Status status() {
    return new StandaloneSnapshots.Status(last, term != 0, closed);
  }

  private void stop(String what, Throwable cause) {
    replica.stopped(
        cause instanceof HoldfastException known
            ? known
            : new UnavailableException("stopping the node because " + what + ": " + cause, cause));
  }

  @Override
  public void close() {
    closed = true;
    log.stopWaiting();
    if (tasks.close()) {
      LockSupport.unpark(thread);
    }
    boolean interrupted = false;
    long end = System.nanoTime() + CLOSE_WAIT.toNanos();
    while (isBusy() && System.nanoTime() - end < 0) {
      try {
        if (thread != Thread.currentThread()) {
          thread.join(1 + TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime()));
        }
        snapshots.awaitSaved(1 + end - System.nanoTime());
      } catch (InterruptedException e) {
        interrupted = true;
      } catch (TimeoutException | ExecutionException e) {
        logger.debug("A snapshot is still being written", e);
      }
    }
    if (isBusy()) {
      logger.warn(
          "Disk I/O of {} is still running after {}; abandoning its daemon threads",
          self,
          DurationText.display(CLOSE_WAIT));
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** Excludes the group's own thread, which may call close() from a fault handler. */
  private boolean isBusy() {
    return (thread != Thread.currentThread() && thread.isAlive()) || snapshots.areSaving();
  }
}

package io.holdfast.kv.internal.engine.state;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.KeyRange;
import io.holdfast.kv.Listing;
import io.holdfast.kv.RangeResult;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.EntryHeader;
import io.holdfast.kv.internal.engine.command.LeaseTime;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.engine.command.Refusal;
import io.holdfast.kv.internal.engine.command.WallTime;
import io.holdfast.kv.internal.engine.log.AppliedState;
import io.holdfast.kv.internal.engine.log.MemberList;
import io.holdfast.kv.internal.engine.table.EntryTable;
import io.holdfast.kv.internal.engine.table.StoreView;
import io.holdfast.kv.internal.engine.table.StoredEntry;
import io.holdfast.kv.watch.KeyFilter;
import java.io.IOException;
import java.io.InputStream;
import java.lang.invoke.VarHandle;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state machine: all buckets, as a pure function of the applied log entries.
 * Confined to the apply thread, except for the lock-free {@link #view}.
 */
public final class StateMachine implements AppliedState {
  /** The maximum number of entries expired by one {@link Command.AdvanceTime}. */
  static final int EXPIRED_PER_TICK = 100_000;

  private final Buckets buckets = new Buckets();
  private final Set<EntryTable> touched = new LinkedHashSet<>();

  private long appliedIndex;
  private long wallNanos;
  private long leaseNanos;
  private LockDelays delays = LockDelays.NONE;
  private MemberList members = MemberList.NONE;

  /** Creates an empty state machine. */
  public StateMachine() {}

  /** Returns the thread-safe read view, which is always the same object. */
  public StoreView view() {
    return buckets.tables;
  }

  /**
   * Captures the matching live entries within milliseconds, or returns null if the bucket does not
   * exist. Small results come from an existing prefix index; otherwise the whole bucket is captured
   * for filtering on another thread. Apply thread only.
   */
  public @Nullable LiveEntries liveEntries(String bucket, KeyFilter filter) {
    BucketState state = buckets.find(bucket);
    if (state == null) {
      return null;
    }
    List<StoredEntry> few = state.order.liveUnder(filter, LiveEntries.FEW);
    return few != null
        ? new LiveEntries(few, true, filter, state.lastRevision())
        : new LiveEntries(
            state.table.capture(),
            state.table.entries() == state.table.keys(),
            filter,
            state.lastRevision());
  }

  /** Reads ranges, or returns empty if there is no such bucket. Call only between log entries. */
  public Optional<Listing<RangeResult>> ranges(String bucket, List<KeyRange> ranges) {
    requireSound();
    return Optional.ofNullable(buckets.find(bucket))
        .map(state ->
            new Listing<>(ranges.stream().map(state.order::read).toList(), state.lastRevision()));
  }

  /**
   * Checks that the state is safe to read. Thread-safe.
   *
   * @throws io.holdfast.kv.StoreClosedException if applying an entry failed and may have left a
   *     partial update
   */
  public void requireSound() {
    buckets.tables.requireSound();
  }

  /** Returns whether all entries so far were applied without failure. Thread-safe. */
  public boolean isSound() {
    return buckets.tables.isSound();
  }

  @Override
  public boolean isWatched() {
    return buckets.tables.isWatched();
  }

  @Override
  public List<Outcome> apply(EntryHeader header, List<Command> commands) {
    try {
      return applyAll(header, commands);
    } catch (RuntimeException | Error broken) {
      buckets.tables.fail(broken);
      throw broken;
    }
  }

  private List<Outcome> applyAll(EntryHeader header, List<Command> commands) {
    appliedIndex = header.index();
    wallNanos = Math.max(wallNanos, header.wall().epochNanos());
    buckets.tables.showTime(wallNanos);
    leaseNanos = Math.max(leaseNanos, header.lease().nanos());
    setDelays(delays.at(leaseNanos));
    var now = new ApplyTime(wallNanos, leaseNanos, delays);
    var outcomes = new ArrayList<Outcome>(commands.size());
    for (Command command : commands) {
      outcomes.add(apply(command, header.term(), now));
    }
    // Pairs with the fence in cursor registration: either the cursor sees the published entries or
    // the signal below sees the cursor.
    VarHandle.fullFence();
    for (EntryTable table : touched) {
      table.signal();
    }
    touched.clear();
    buckets.showUsage();
    buckets.tables.republishing.tell();
    return outcomes;
  }

  /** Returns null unless every one of the commands would be refused without changing any state. */
  @Override
  public @Nullable List<Outcome> refusals(LeaseTime lease, List<Command> commands) {
    var now = new ApplyTime(wallNanos, Math.max(leaseNanos, lease.nanos()), delays);
    var refusals = new ArrayList<Outcome>(commands.size());
    for (Command command : commands) {
      BucketState bucket =
          command instanceof Command.Write write ? buckets.find(write.bucket()) : null;
      Refusal refusal =
          bucket == null ? null : bucket.writes.refusalWithoutTrace((Command.Write) command, now);
      if (refusal == null) {
        return null;
      }
      refusals.add(new Outcome.Refused(refusal));
    }
    return refusals;
  }

  @Override
  public LeaseTime leaseTime() {
    return new LeaseTime(leaseNanos);
  }

  @Override
  public WallTime wallTime() {
    return new WallTime(wallNanos);
  }

  @Override
  public LeaseTime nextDeadline() {
    // The end of a lock delay is a deadline too, so that an idle store logs the time that has
    // passed.
    long next = delays.nextEnd(leaseNanos);
    for (BucketState bucket : buckets.all()) {
      next = Math.min(next, bucket.expiry.nextDeadline());
    }
    return new LeaseTime(next);
  }

  @Override
  public MemberList members() {
    return members;
  }

  /** Returns the quota usage. Apply thread only; other threads use {@link #view}. */
  long usedBytes() {
    return buckets.quota.used();
  }

  @Override
  public long appliedIndex() {
    return appliedIndex;
  }

  @Override
  public CapturedState capture() {
    return new CapturedState(
        new SnapshotHeader(
            appliedIndex,
            wallNanos,
            leaseNanos,
            buckets.incarnations(),
            buckets.quota.setting(),
            delays,
            members),
        buckets.capture());
  }

  /**
   * Hashes the whole state to compare replicas. This is slow and must run on the apply thread; use
   * {@link #capture} to hash in the background.
   */
  public long hash() {
    return capture().hash();
  }

  /** Parses the whole snapshot first, so that corrupt input leaves the state unchanged. */
  @Override
  public void restore(InputStream source) throws IOException {
    CapturedState captured = new SnapshotReader(source).read();
    SnapshotHeader header = captured.header();
    appliedIndex = header.appliedIndex();
    wallNanos = header.wallNanos();
    buckets.tables.showTime(wallNanos);
    leaseNanos = header.leaseNanos();
    setDelays(header.delays());
    members = header.members();
    buckets.restore(captured);
  }

  private void setDelays(LockDelays next) {
    delays = next;
    buckets.tables.showDelays(next.nextEnd(leaseNanos) == Long.MAX_VALUE ? LockDelays.NONE : next);
  }

  private Outcome apply(Command command, long term, ApplyTime now) {
    if (command instanceof Command.Write write) {
      return write(write, now);
    }
    if (command instanceof Command.KeepAlive keepAlive) {
      BucketState bucket = buckets.find(keepAlive.bucket());
      return bucket == null
          ? Buckets.notFound(keepAlive.bucket())
          : KeepAliveProcessor.apply(bucket, keepAlive, now);
    }
    // Only old logs contain this command, which Expire has replaced.
    if (command instanceof Command.AdvanceTime tick) {
      return tick.term() == term
          ? advance(now, EXPIRED_PER_TICK, Expiry::expire)
          : new Outcome.Advanced(0);
    }
    if (command instanceof Command.Expire tick) {
      return tick.term() == term
          ? advance(now, tick.most(), Expiry::expireWithOwned)
          : new Outcome.Advanced(0);
    }
    if (command instanceof Command.SetConsumer set) {
      return buckets.setConsumer(set);
    }
    if (command instanceof Command.Import entries) {
      return importEntries(entries, now);
    }
    if (command instanceof Command.Copy copy) {
      return copy(copy, now);
    }
    if (command instanceof Command.CreateBucket create) {
      return buckets.create(create.config(), now, wallTime().epochMillis());
    }
    if (command instanceof Command.CreateBucketAt create) {
      return buckets.create(create.config(), now, create.epochMillis());
    }
    if (command instanceof Command.UpdateBucket update) {
      return update(update.config(), now);
    }
    if (command instanceof Command.DeleteBucket delete) {
      return delete(delete.bucket());
    }
    if (command instanceof Command.RemoveRevision remove) {
      return removing(remove.bucket(), now, bucket -> Removal.revision(bucket, remove.revision()));
    }
    if (command instanceof Command.PurgeEntries purge) {
      return removing(purge.bucket(), now, bucket -> Removal.entries(bucket, purge));
    }
    if (command instanceof Command.Compact compact) {
      return removing(compact.purge().bucket(), now, bucket -> Removal.compact(bucket, compact));
    }
    if (command instanceof Command.SetQuota set) {
      buckets.quota.limit(set.bytes());
      return new Outcome.QuotaSet(set.bytes());
    }
    if (command instanceof Command.DefaultQuota set) {
      return buckets.defaultQuota(set);
    }
    if (command instanceof Command.UpgradeReserve) {
      buckets.quota.upgradeReserve();
      return new Outcome.QuotaSet(buckets.quota.limit());
    }
    if (command instanceof Command.SetMembers set) {
      return setMembers(set);
    }
    throw new IllegalStateException("cannot apply unknown command " + command);
  }

  private Outcome setMembers(Command.SetMembers set) {
    if (set.expected() != members.version()) {
      return new Outcome.Refused(
          new Refusal(
              Refusal.Code.MEMBERS_CHANGED, "members", -1, set.expected(), members.version()));
    }
    members = new MemberList(members.version() + 1, set.list());
    return new Outcome.MembersSet(members.version());
  }

  private Outcome write(Command.Write write, ApplyTime now) {
    BucketState bucket = buckets.find(write.bucket());
    if (bucket == null) {
      return Buckets.notFound(write.bucket());
    }
    touched.add(bucket.table);
    return bucket.writes.apply(write, now);
  }

  private Outcome importEntries(Command.Import entries, ApplyTime now) {
    BucketState bucket = buckets.find(entries.bucket());
    if (bucket == null) {
      return Buckets.notFound(entries.bucket());
    }
    touched.add(bucket.table);
    return bucket.writes.importEntries(entries, now);
  }

  private Outcome copy(Command.Copy copy, ApplyTime now) {
    BucketState bucket = buckets.find(copy.bucket());
    if (bucket == null) {
      return Buckets.notFound(copy.bucket());
    }
    touched.add(bucket.table);
    return bucket.sources.copy(copy, now);
  }

  /** An expiry strategy that removes a bounded number of entries from one bucket. */
  @FunctionalInterface
  private interface Step {
    Expiry.Expired expire(Expiry expiry, ApplyTime now, int most);
  }

  private Outcome advance(ApplyTime now, int most, Step step) {
    long keys = 0;
    int left = most;
    for (BucketState bucket : buckets.all()) {
      bucket.ids.evict(now.leaseNanos(), bucket.config().duplicateWindow().toNanos());
      bucket.count();
      Expiry.Expired expired = step.expire(bucket.expiry, now, left);
      if (expired.entries() > 0) {
        bucket.finishCommand(now);
        touched.add(bucket.table);
        keys += expired.keys();
        left -= expired.entries();
      }
    }
    return new Outcome.Advanced(keys);
  }

  private Outcome update(BucketConfig config, ApplyTime now) {
    BucketState bucket = buckets.find(config.name());
    if (bucket == null) {
      return Buckets.notFound(config.name());
    }
    touched.add(bucket.table);
    return buckets.reconfigure(bucket, config, now);
  }

  private Outcome delete(String name) {
    BucketState bucket = buckets.find(name);
    return bucket == null ? Buckets.notFound(name) : buckets.delete(bucket);
  }

  private Outcome removing(String name, ApplyTime now, Removal removal) {
    BucketState bucket = buckets.find(name);
    if (bucket == null) {
      return Buckets.notFound(name);
    }
    Outcome outcome = removal.from(bucket);
    bucket.finishCommand(now);
    touched.add(bucket.table);
    return outcome;
  }
}

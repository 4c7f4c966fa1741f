package io.holdfast.raft.internal.engine.jraft;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.raft.internal.engine.GuardedLog;
import io.holdfast.raft.internal.engine.LogEntryCodec;
import io.holdfast.raft.internal.engine.Proposal;
import io.holdfast.raft.internal.engine.Replica;
import io.holdfast.raft.internal.storage.LogRecord;
import io.holdfast.raft.internal.storage.log.SegmentedLog;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Adapts {@link SegmentedLog} to JRaft, which writes from one thread and reads from any. JRaft
 * keeps running briefly after a failed append, so {@link GuardedLog} stops the node before the call
 * returns.
 */
public final class JRaftLogStorage implements LogStorage {
  private final SegmentedLog log;
  private final Replica replica;
  private final SoleVoter sole;
  private final GuardedLog guarded;

  /** Cleared before the log is truncated, and extended only after an append is durable. */
  private volatile RecentRecords recent = RecentRecords.NONE;

  /** This node's proposals that are not stored, committed or failed, by their entry's identity. */
  private final Map<byte[], Proposal> unstored =
      Collections.synchronizedMap(new IdentityHashMap<>());

  public JRaftLogStorage(SegmentedLog log, Replica replica, SoleVoter sole) {
    this.log = log;
    this.replica = replica;
    this.sole = sole;
    this.guarded = new GuardedLog(log, replica);
  }

  @Override
  public boolean init(LogStorageOptions options) {
    try {
      var members = options.getConfigurationManager();
      log.forEach(
          LogEntryCodec.CONFIGURATION,
          found -> {
            trackConfiguration(LogEntryCodec.entry(found));
            members.add(LogEntryCodec.configuration(found));
          });
      return true;
    } catch (HoldfastException e) {
      replica.stopped(e);
      return false;
    }
  }

  @Override
  public void shutdown() {
    // The log is closed by its owner.
  }

  /** Returns the closure for {@code entry}, and tells {@code proposal} when it is stored. */
  public ProposalClosure track(byte[] entry, Proposal proposal) {
    unstored.put(entry, proposal);
    return new ProposalClosure(proposal, () -> unstored.remove(entry));
  }

  /** Aborts an append that is waiting for disk space. */
  public void stopWaiting() {
    guarded.stopWaiting();
  }

  @Override
  public long getFirstLogIndex() {
    return log.firstIndex();
  }

  @Override
  public long getLastLogIndex() {
    return log.lastIndex();
  }

  /** Returns null for a missing or corrupt entry, as JRaft expects. */
  @Override
  @SuppressWarnings(
      "NullAway") // JRaft's interface is not annotated, but its callers check for null
  public LogEntry getEntry(long index) {
    return read(index);
  }

  private @Nullable LogEntry read(long index) {
    try {
      LogRecord cached = index < log.firstIndex() ? null : recent.find(index);
      LogRecord found = cached != null ? cached : log.read(index);
      return found == null ? null : LogEntryCodec.entry(found);
    } catch (HoldfastException e) {
      replica.stopped(e);
      return null;
    } catch (RuntimeException | Error e) {
      replica.stopped(new UnavailableException("the log could not be read: " + e, e));
      return null;
    }
  }

  @Override
  @Deprecated(since = "0.1.0") // SOFAJRaft has deprecated it.
  public long getTerm(long index) {
    return log.termAt(index);
  }

  @Override
  public boolean appendEntry(LogEntry entry) {
    return appendEntries(List.of(entry)) == 1;
  }

  @Override
  public int appendEntries(List<LogEntry> entries) {
    entries.forEach(this::trackConfiguration);
    var records = new ArrayList<LogRecord>(entries.size());
    if (!guarded.append(() -> encodeInto(records, entries))) {
      return 0;
    }
    recent = recent.plus(records);
    for (LogRecord record : records) {
      Proposal own = unstored.remove(record.data());
      if (own != null) {
        own.stored();
      }
    }
    return entries.size();
  }

  /** Replaces the contents of {@code records}, because a write that waited for space runs again. */
  private static List<LogRecord> encodeInto(List<LogRecord> records, List<LogEntry> entries) {
    records.clear();
    entries.forEach(entry -> records.add(LogEntryCodec.record(entry)));
    return records;
  }

  private void trackConfiguration(LogEntry entry) {
    if (entry.getType() == EntryType.ENTRY_TYPE_CONFIGURATION) {
      sole.onConfiguration(entry.getPeers(), entry.getOldPeers());
    }
  }

  @Override
  public boolean truncatePrefix(long firstKept) {
    return guarded.truncateBefore(firstKept);
  }

  @Override
  public boolean truncateSuffix(long lastKept) {
    recent = RecentRecords.NONE;
    return guarded.truncateAfter(lastKept);
  }

  @Override
  public boolean reset(long nextIndex) {
    recent = RecentRecords.NONE;
    return guarded.reset(nextIndex);
  }

  /** See {@link GuardedLog#allowCompactionBefore}. */
  public void allowCompactionBefore(long firstKept) {
    guarded.allowCompactionBefore(firstKept);
  }
}

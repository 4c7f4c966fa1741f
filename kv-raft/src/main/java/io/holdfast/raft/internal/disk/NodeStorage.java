package io.holdfast.raft.internal.disk;

import io.holdfast.kv.HoldfastException;
import io.holdfast.raft.internal.engine.GroupStorage;
import io.holdfast.raft.internal.storage.DataDirectory;
import io.holdfast.raft.internal.storage.Fsync;
import io.holdfast.raft.internal.storage.SnapshotFolder;
import io.holdfast.raft.internal.storage.VoteFile;
import io.holdfast.raft.internal.storage.check.ScrubPass;
import io.holdfast.raft.internal.storage.log.LogOptions;
import io.holdfast.raft.internal.storage.log.SegmentedLog;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/** A node's directory, log, vote and snapshots, opened and closed together. Thread-safe. */
public record NodeStorage(
    DataDirectory directory, SegmentedLog log, VoteFile vote, SnapshotFolder snapshots)
    implements AutoCloseable {

  /** Takes ownership of a directory, opens its files and then marks it as initialized. */
  public static NodeStorage open(
      DataDirectory directory, Fsync fsync, Consumer<? super HoldfastException> onFault) {
    var scope = directory.scope(onFault);
    var opened = new ArrayDeque<AutoCloseable>();
    opened.push(directory);
    try {
      var snapshots = SnapshotFolder.open(directory.snapshotFolder(), scope);
      opened.push(snapshots);
      var log =
          SegmentedLog.open(
              directory.logFolder(),
              LogOptions.in(scope).fsync(fsync).snapshotBytes(snapshots::latestBytes));
      opened.push(log);
      var vote = VoteFile.open(directory.voteFolder(), scope);
      opened.push(vote);
      vote.requireReaches(
          Math.max(
              log.termAt(log.lastIndex()),
              snapshots.latest().map(each -> each.meta().lastIncludedTerm()).orElse(0L)));
      if (!directory.member()) {
        directory.markMember();
      }
      return new NodeStorage(directory, log, vote, snapshots);
    } catch (RuntimeException e) {
      opened.forEach(part -> closeAfter(e, part));
      throw e;
    }
  }

  private static void closeAfter(RuntimeException failure, AutoCloseable part) {
    try {
      part.close();
    } catch (Exception e) {
      failure.addSuppressed(e);
    }
  }

  /** Starts a verification pass over all current files. */
  public ScrubPass scrub() {
    return new ScrubPass(directory, vote, snapshots, log);
  }

  public GroupStorage forGroup() {
    return new GroupStorage(log, vote, snapshots);
  }

  @Override
  public void close() {
    vote.close();
    log.close();
    snapshots.close();
    directory.close();
  }
}

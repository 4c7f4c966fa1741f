package io.holdfast.raft.internal.engine;

import io.holdfast.raft.internal.storage.SnapshotFolder;
import io.holdfast.raft.internal.storage.VoteFile;
import io.holdfast.raft.internal.storage.log.SegmentedLog;

/** A node's persistent Raft state. The group uses it but does not close it. */
public record GroupStorage(SegmentedLog log, VoteFile vote, SnapshotFolder snapshots) {}

package io.holdfast.raft.engine;

import io.holdfast.raft.storage.SegmentedLog;
import io.holdfast.raft.storage.SnapshotFolder;
import io.holdfast.raft.storage.VoteFile;

/** A node's persistent Raft state. The group uses it but does not close it. */
public record GroupStorage(SegmentedLog log, VoteFile vote, SnapshotFolder snapshots) {}

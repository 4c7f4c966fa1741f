package io.holdfast.kv.internal.engine.command;

/**
 * The metadata of a log entry, which is the state machine's only input besides commands.
 *
 * @param index the log index, starting at 1
 * @param term the Raft term, or 1 for a log without terms
 * @param wall the leader's wall-clock time when the batch was sealed
 * @param lease the lease time when the batch was sealed
 */
public record EntryHeader(long index, long term, WallTime wall, LeaseTime lease) {}

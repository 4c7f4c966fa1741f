package io.holdfast.election.internal.partition;

import io.holdfast.election.internal.TermHandler;
import io.holdfast.kv.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The definition of a worker.
 *
 * @param plannerValue the value with which it campaigns to be the planner
 * @param partitions the partitions that it knows at first
 * @param work creates the work on a partition
 * @param notes returns the present trouble of the work
 */
public record WorkerSpec(
    String id,
    Duration restartDelay,
    Bytes plannerValue,
    Set<String> partitions,
    Function<String, TermHandler> work,
    Supplier<List<Notes.Note>> notes) {}

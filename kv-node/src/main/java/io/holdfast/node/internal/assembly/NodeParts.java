package io.holdfast.node.internal.assembly;

import io.holdfast.kv.cluster.QuotaControl;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.raft.internal.store.DurableNode;

/**
 * The parts of a node that has started.
 *
 * @param place where the data is kept, for messages
 */
public record NodeParts(
    String place,
    ThreadScheduler scheduler,
    DurableNode node,
    QuotaControl quota,
    NodeReloader reloader,
    Runnable removeMeters) {}

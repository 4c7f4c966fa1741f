package io.holdfast.node;

import io.holdfast.kv.cluster.QuotaControl;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.raft.DurableNode;

/**
 * The parts of a node that has started.
 *
 * @param place where the data is kept, for messages
 */
record NodeParts(
    String place,
    ThreadScheduler scheduler,
    DurableNode node,
    QuotaControl quota,
    NodeReloader reloader,
    Runnable removeMeters) {}

/**
 * The consensus group on SOFAJRaft: its storage, state machine and request interfaces, and snapshot
 * transfer. Only this package, its parent, the link and the cluster package use JRaft types.
 */
@NullMarked
package io.holdfast.raft.internal.engine.jraft;

import org.jspecify.annotations.NullMarked;

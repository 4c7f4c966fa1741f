/**
 * Opens a durable store, standalone or replicated, and recovers one. Uses every other package of
 * this module.
 */
@NullMarked
package io.holdfast.raft.internal.store;

import org.jspecify.annotations.NullMarked;

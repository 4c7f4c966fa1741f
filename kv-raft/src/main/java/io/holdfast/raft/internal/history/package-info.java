/**
 * Detects nodes whose committed log entries conflict, as after a data directory was rolled back.
 */
@NullMarked
package io.holdfast.raft.internal.history;

import org.jspecify.annotations.NullMarked;

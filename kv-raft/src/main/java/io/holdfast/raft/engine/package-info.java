/**
 * Adapters between Holdfast and SOFAJRaft, and a standalone group that runs without it.
 *
 * <p>JRaft types stay in this package, its subpackages and {@code io.holdfast.raft.link}, except
 * for {@code Endpoint}, which the cluster package uses to identify peers.
 */
@NullMarked
package io.holdfast.raft.engine;

import org.jspecify.annotations.NullMarked;

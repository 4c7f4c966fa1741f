/**
 * Persistent Raft state, independent of JRaft: the segmented log, vote, snapshots and data
 * directory. ADR 004 describes the format and recovery.
 *
 * <p>Errors are {@link io.holdfast.raft.internal.storage.DamagedFileException} for corruption,
 * {@link io.holdfast.raft.internal.storage.StorageFaultException} for fatal write failures and
 * {@link io.holdfast.raft.internal.storage.DiskFullException} for retryable lack of space.
 */
@NullMarked
package io.holdfast.raft.internal.storage;

import org.jspecify.annotations.NullMarked;

package io.holdfast.kv.cluster;

/**
 * The memory quota of a server or cluster.
 *
 * @param used the bytes counted against the quota
 * @param quota the limit in bytes, or -1 for none
 * @param isDefault whether the limit is derived from the heap size
 */
public record QuotaStatus(long used, long quota, boolean isDefault) {}

package io.holdfast.kv;

/**
 * Identifies a bucket and distinguishes it from deleted buckets of the same name.
 *
 * @param name the bucket name
 * @param incarnation greater than that of every bucket created earlier in the same store
 */
public record BucketId(String name, long incarnation) {}

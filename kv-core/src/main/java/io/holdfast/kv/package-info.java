/**
 * The key/value API: stores, buckets, entries, conditions, watches and exceptions.
 *
 * <p>Start with {@link io.holdfast.kv.KeyValueStore} and {@link io.holdfast.kv.Bucket}.
 */
@NullMarked
package io.holdfast.kv;

import org.jspecify.annotations.NullMarked;

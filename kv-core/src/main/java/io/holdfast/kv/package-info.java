/**
 * The key/value API: stores, buckets, entries, conditions, watches and exceptions.
 *
 * <p>Start with {@link io.holdfast.kv.KeyValueStore} and {@link io.holdfast.kv.Bucket}. Internally,
 * a write becomes a command ({@code command}), is ordered and persisted ({@code log}), applied
 * ({@code state}) and delivered to watchers ({@code watch}). The {@code store} package connects
 * these parts.
 */
@NullMarked
package io.holdfast.kv;

import org.jspecify.annotations.NullMarked;

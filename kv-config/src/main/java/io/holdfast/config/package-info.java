/**
 * Typed, live configuration that is always consistent with one bucket revision and stays available
 * during outages. Start with {@link io.holdfast.config.ConfigView}.
 *
 * <p>A view lists its keys and then watches them, applying transactions atomically. It overlays any
 * change staged for this instance, decodes values and records, notifies listeners, and can save a
 * local copy for starting without the store.
 *
 * <p>{@link io.holdfast.config.ConfigWriter} writes several keys in one transaction and rolls back
 * from the bucket's history. {@link io.holdfast.config.Rollout} stages a change for some instances
 * first. Instances report their revision and rejected values to a second bucket, which {@link
 * io.holdfast.config.Fleet} reads; too many rejections withdraw the change.
 *
 * <p>{@link io.holdfast.config.CachedBucket} is a read-through cache for buckets too large for a
 * view.
 */
@NullMarked
package io.holdfast.config;

import org.jspecify.annotations.NullMarked;

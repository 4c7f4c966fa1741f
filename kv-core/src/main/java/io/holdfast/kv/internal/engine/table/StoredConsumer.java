package io.holdfast.kv.internal.engine.table;

import io.holdfast.kv.Bytes;

/**
 * The replicated state of a durable NATS consumer.
 *
 * @param createdEpochNanos distinguishes it from earlier consumers of the same name
 * @param config the configuration, which only the server interprets
 * @param newestOnlyUpTo the revision up to which only each key's newest entry is delivered
 * @param delivered the number of deliveries up to {@code position}
 * @param position the revision up to which all entries are acknowledged
 */
public record StoredConsumer(
    long createdEpochNanos, Bytes config, long newestOnlyUpTo, long delivered, long position) {
  /** Returns the same consumer with another configuration and position. */
  public StoredConsumer with(Bytes newConfig, long newDelivered, long newPosition) {
    return new StoredConsumer(
        createdEpochNanos, newConfig, newestOnlyUpTo, newDelivered, newPosition);
  }
}

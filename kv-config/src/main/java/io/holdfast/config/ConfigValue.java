package io.holdfast.config;

import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * One value, or one record made of several keys, that follows the store. Thread-safe; reading never
 * blocks.
 *
 * <p>A record is one value: all of it is of one revision of the bucket, and it changes as a whole.
 * What is no valid value is refused, and the last good one stays in force.
 *
 * <p>Listeners are called after the change, one call at a time and in order, on the scheduler's
 * threads and under no lock; they may block, which holds up the listeners of this value alone. What
 * one throws is logged, and the others are told all the same. Changes to an equal value are not
 * told; of several changes in quick succession only the newest may be.
 *
 * @param <T> its type
 */
public interface ConfigValue<T> {
  /** The key it follows; for a record, what its keys begin with. */
  String key();

  /**
   * The newest good value; the default while there is none.
   *
   * @throws InvalidConfigException when there is no default, and there has been no good value
   * @throws io.holdfast.kv.UnavailableException when there is no default, and the store has not
   *     been reached yet: see {@link ConfigView#ready}
   */
  T get();

  /** The bucket's revision that gave {@link #get}; 0 for the default of what was never written. */
  long revision();

  /** Whether {@link #get} is the default, with no key written. */
  boolean isDefault();

  /** What the store has now, if it was refused; the value before it stays in force. */
  Optional<Rejection> rejection();

  /**
   * Calls {@code listener} with the old and the new value after a change. A slow listener skips to
   * the latest value; the old value is the one it last received.
   */
  Subscription onChange(BiConsumer<? super T, ? super T> listener);

  /**
   * Calls {@code user} with the value in force, soon, and again with each new one: for what has to
   * be set up with the value, and set again when it changes.
   */
  Subscription use(Consumer<? super T> user);

  /**
   * Calls {@code listener} each time that what the store has is refused, from now on; {@link
   * #rejection} tells what is refused already. A slow listener skips to the latest rejection.
   */
  Subscription onRejection(Consumer<? super Rejection> listener);

  /**
   * What is no valid value.
   *
   * @param revision of the newest entry it was read from
   * @param reason for people: the keys, their values unless they are secret, and what they must be
   */
  record Rejection(long revision, String reason) {}
}

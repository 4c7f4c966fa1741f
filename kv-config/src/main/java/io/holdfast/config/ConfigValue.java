package io.holdfast.config;

import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * A configuration value, or a record bound to several keys, that updates as the store changes.
 * Thread-safe; reads block only until the first value is known.
 *
 * <p>A record updates atomically: all its components come from one revision. An invalid value is
 * rejected, and the last valid value stays in effect. If the value is already invalid when it is
 * bound, that one comes from the bucket's history or the local copy, and is never the default.
 *
 * <p>Listeners are called after a change, in order and one at a time, on the scheduler's threads
 * with no lock held. A listener may block, which delays only this value's listeners. Exceptions are
 * logged and do not affect other listeners. Writing an equal value causes no call, and rapid
 * changes may be merged.
 *
 * @param <T> the value's type
 */
public interface ConfigValue<T> {
  /** {@return the key, or the key prefix for a record} */
  String key();

  /**
   * Returns the current value. Waits for the first one; see {@link ConfigOptions#loadTimeout()}.
   *
   * @return the latest valid value, or the default if the key is absent
   * @throws InvalidConfigException if the stored value is invalid and no valid one is known
   * @throws io.holdfast.kv.UnavailableException if the view has not loaded in time
   */
  T get();

  /**
   * {@return the revision of the current value, or 0 for the default of a key that was never
   * written}
   */
  long revision();

  /** {@return whether the current value is the default rather than a stored value} */
  boolean isDefault();

  /**
   * Returns why the stored value was rejected. The previous value stays in effect meanwhile.
   *
   * @return the rejection, or empty if the stored value is valid
   */
  Optional<Rejection> rejection();

  /**
   * Registers a listener for changes. A slow listener skips to the latest value; the old value is
   * the one it last received. For the first stored value, the old value is the default.
   *
   * @param listener receives the old and the new value
   * @return a subscription that removes the listener when closed
   */
  Subscription onChange(BiConsumer<? super T, ? super T> listener);

  /**
   * Passes the current value and each later value to a consumer, asynchronously. Use it to keep a
   * setting such as a pool size up to date.
   *
   * @param consumer receives each value
   * @return a subscription that removes the consumer when closed
   */
  Subscription subscribe(Consumer<? super T> consumer);

  /**
   * Registers a listener for future rejections; {@link #rejection} returns the current one. A slow
   * listener skips to the latest rejection.
   *
   * @param listener receives each rejection
   * @return a subscription that removes the listener when closed
   */
  Subscription onRejection(Consumer<? super Rejection> listener);

  /**
   * Describes a stored value that failed validation.
   *
   * @param revision the revision of the newest entry involved
   * @param reason a message with the keys, their values (unless secret) and the expected format
   */
  record Rejection(long revision, String reason) {}
}

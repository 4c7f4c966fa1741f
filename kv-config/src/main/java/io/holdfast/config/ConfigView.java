package io.holdfast.config;

import io.holdfast.config.internal.sync.BucketOpener;
import io.holdfast.config.internal.sync.ConnectingOpener;
import io.holdfast.config.internal.view.DefaultConfigView;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.internal.Closing;
import io.holdfast.kv.time.ThreadScheduler;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * An in-memory view of the configuration in a bucket, kept current by a watch. Thread-safe; reads
 * come from memory.
 *
 * <pre>{@code
 * Bucket settings = store.openOrCreateBucket(BucketConfig.of("settings"));
 * try (ConfigView config = ConfigView.on(settings)) {
 *   ConfigValue<Integer> limit = config.value("limits.parallel", 8);
 *   limit.subscribe(value -> System.out.println("the limit is " + value));
 *   settings.put("limits.parallel", "16"); // Any process can change it.
 *   awaitShutdown();
 * }
 * }</pre>
 *
 * <p>A default applies only if the store has said that the key is absent, or that the bucket does
 * not exist. A read before the first load therefore waits for it, until {@link
 * ConfigOptions#loadTimeout()} has passed, and then throws {@link
 * io.holdfast.kv.UnavailableException}. On Holdfast's own threads, as in a listener or a job, it
 * throws at once, so bind your values and then call {@link #ready} before you start those.
 *
 * <p>The view always shows one revision of the bucket, so transactions appear atomically. Changes
 * arrive in revision order, and rapid changes may be merged. While the store is unreachable, the
 * view keeps the last known values and {@link #state} reports the outage. An expired key disappears
 * at the next periodic check, or immediately if the bucket writes expiry markers.
 *
 * <p>If a bucket has several spellings of a key, the one that the program uses wins. If that is
 * absent and two others differ, the setting is rejected. Listeners are called with no lock held.
 * For a slow listener, the old value is the one that it last received, and changes that cancel each
 * other out cause no call.
 *
 * <p>After a restore, the view reverts at once, or within about a minute if the watch cannot detect
 * it. A recreated bucket that was never written replaces neither the known values nor the local
 * copy. A named view rewrites its report every 30 s. If it watches only some keys, it can appear
 * behind until its next check.
 */
public interface ConfigView extends AutoCloseable {
  /**
   * Opens a view with default options and its own threads.
   *
   * @param bucket the bucket to watch
   * @return the view, which loads in the background
   */
  static ConfigView on(Bucket bucket) {
    return on(bucket, options -> options);
  }

  /**
   * Opens a view with its own threads.
   *
   * @param bucket the bucket to watch
   * @param adjust customizes the default options
   * @return the view, which loads in the background
   * @throws InvalidArgumentException if the options name an instance, which requires a store
   */
  static ConfigView on(Bucket bucket, UnaryOperator<ConfigOptions> adjust) {
    return withOwnThreads(adjust, (options, threads) -> opener(bucket, options));
  }

  /**
   * Opens a view on the caller's scheduler.
   *
   * @param bucket the bucket to watch
   * @param options the options, including the scheduler
   * @return the view, which loads in the background
   * @throws InvalidArgumentException if the options name an instance, which requires a store
   */
  static ConfigView on(Bucket bucket, ConfigOptions options) {
    return DefaultConfigView.start(opener(bucket, options), options, () -> {});
  }

  private static ConfigView withOwnThreads(
      UnaryOperator<ConfigOptions> adjust,
      BiFunction<ConfigOptions, Executor, BucketOpener> opener) {
    var threads = ThreadScheduler.create("holdfast-config");
    return Closing.onFailure(
        threads::close,
        () -> {
          var options = adjust.apply(ConfigOptions.on(threads));
          return DefaultConfigView.start(opener.apply(options, threads), options, threads::close);
        });
  }

  private static BucketOpener opener(Bucket bucket, ConfigOptions options) {
    options
        .instance()
        .ifPresent(who -> {
          throw new InvalidArgumentException(
              "cannot report as instance '"
                  + who.name()
                  + "' without a store: open the view with ConfigView.on(store, \""
                  + bucket.name()
                  + "\", …)");
        });
    return BucketOpener.of(bucket);
  }

  /**
   * Opens a view with its own threads. If the bucket does not exist, the view retries until it
   * does.
   *
   * @param store the store, which the caller must close
   * @param bucket the bucket's name
   * @param adjust customizes the default options
   * @return the view, which loads in the background
   * @throws InvalidArgumentException if the bucket name is invalid
   */
  static ConfigView on(KeyValueStore store, String bucket, UnaryOperator<ConfigOptions> adjust) {
    return withOwnThreads(adjust, (options, threads) -> BucketOpener.of(store, bucket));
  }

  /**
   * Opens a view on the caller's scheduler. If the bucket does not exist, the view retries until it
   * does.
   *
   * @param store the store, which the caller must close
   * @param bucket the bucket's name
   * @param options the options, including the scheduler
   * @return the view, which loads in the background
   * @throws InvalidArgumentException if the bucket name is invalid
   */
  static ConfigView on(KeyValueStore store, String bucket, ConfigOptions options) {
    return DefaultConfigView.start(BucketOpener.of(store, bucket), options, () -> {});
  }

  /**
   * Opens a view that connects on its own threads, so a service can start while the store is
   * unreachable. With {@link ConfigOptions#localCopy(java.nio.file.Path)}, the values from the last
   * run are available immediately. Closing the view closes the store.
   *
   * @param connector connects to the store; retried until it succeeds
   * @param bucket the bucket's name
   * @param adjust customizes the default options
   * @return the view, which loads in the background
   * @throws InvalidArgumentException if the bucket name is invalid
   */
  static ConfigView connecting(
      StoreConnector connector, String bucket, UnaryOperator<ConfigOptions> adjust) {
    return withOwnThreads(
        adjust, (options, threads) -> new ConnectingOpener(connector, bucket, threads));
  }

  /**
   * Opens a view that connects on the caller's scheduler; see {@link #connecting(StoreConnector,
   * String, UnaryOperator)}.
   *
   * @param connector connects to the store; retried until it succeeds
   * @param bucket the bucket's name
   * @param options the options, including the scheduler
   * @return the view, which loads in the background
   * @throws InvalidArgumentException if the bucket name is invalid
   */
  static ConfigView connecting(StoreConnector connector, String bucket, ConfigOptions options) {
    return DefaultConfigView.start(
        new ConnectingOpener(connector, bucket, options.scheduler()), options, () -> {});
  }

  /** The source and freshness of a view's values. */
  enum State {
    /** The store has not replied yet, or has no such bucket. */
    LOADING,
    /** The values come from the local copy; the store has not replied yet, or has lost them. */
    RESTORED,
    /** The values are up to date with the store. */
    CURRENT,
    /** The store is unreachable or has lost the bucket; the values are the last ones received. */
    STALE,
    /** The view is closed; the last values remain readable. */
    CLOSED
  }

  /**
   * Binds a key to a value of the same type as its default. Call this once and keep the result,
   * because the view tracks every binding until it closes. For a one-off read, use {@link #get}.
   *
   * @param <T> a string, number, boolean, duration or enum type
   * @param key the key to bind
   * @param defaultValue the value to use while the key is absent
   * @return the live value
   * @throws InvalidArgumentException if the type has no codec, or the key is invalid or not watched
   *     by this view
   */
  <T> ConfigValue<T> value(String key, T defaultValue);

  /**
   * Binds a key using a codec. Call this once and keep the result, as with {@link #value(String,
   * Object)}.
   *
   * @param <T> the value's type
   * @param key the key to bind
   * @param codec decodes and validates the stored bytes
   * @param defaultValue the value to use while the key is absent
   * @return the live value
   * @throws InvalidArgumentException if the key is invalid or not watched by this view
   */
  <T> ConfigValue<T> value(String key, Codec<T> codec, T defaultValue);

  /**
   * Binds the keys under a prefix to a record. For example, {@code bind("db", DbSettings.class)}
   * reads the component {@code timeout} from {@code db.timeout}. The record updates atomically, and
   * only to values that its constructor accepts. Call this once and keep the result, as with {@link
   * #value(String, Object)}.
   *
   * <p>A component can be a string, number, boolean, {@link Duration}, enum, a comma-separated
   * {@code List} of these, or a nested record whose keys are one level deeper. Its key is required
   * unless the component is an {@code Optional} or has a {@link Default}. Components marked {@link
   * Secret} are masked in messages.
   *
   * @param <T> the record type
   * @param prefix the key prefix without a trailing dot, or empty to use the component names as
   *     keys
   * @param type the record class
   * @return the live record
   * @throws InvalidArgumentException if a component has an unsupported type or a key that this view
   *     does not watch
   */
  <T extends Record> ConfigValue<T> bind(String prefix, Class<T> type);

  /**
   * Binds the keys under a prefix to a record with defaults; see {@link #bind(String, Class)}.
   *
   * @param <T> the record type
   * @param prefix the key prefix without a trailing dot, or empty
   * @param defaults supplies components whose keys are absent
   * @return the live record
   * @throws InvalidArgumentException if a component is null, or has an unsupported type or a key
   *     that this view does not watch
   */
  <T extends Record> ConfigValue<T> bind(String prefix, T defaults);

  /**
   * Registers a listener for changes to matching keys. Keys changed together arrive in one call.
   * Calls are made in order and one at a time, on the scheduler's threads with no lock held. The
   * listener may block; changes that arrive meanwhile are merged into one call. Exceptions are
   * logged.
   *
   * @param filter a key, or a pattern such as {@code db.>}
   * @param listener receives the changes
   * @return a subscription that removes the listener when closed
   * @throws InvalidArgumentException if the filter is invalid
   */
  Subscription onChange(String filter, Consumer<? super ConfigDiff> listener);

  /**
   * Returns all values of this view at one revision. Like {@link #get} and {@link #keys}, it waits
   * for the first load.
   *
   * @return the snapshot
   * @throws io.holdfast.kv.UnavailableException if the view has not loaded in time
   */
  ConfigSnapshot snapshot();

  /**
   * Returns a value as text.
   *
   * @param key the key to look up
   * @return the value, or empty if the key has none
   */
  default Optional<String> get(String key) {
    return snapshot().get(key);
  }

  /** {@return the keys that have a value} */
  default Set<String> keys() {
    return snapshot().keys();
  }

  /** {@return the bucket revision that this view shows, or 0 if nothing has been loaded} */
  long revision();

  /** {@return whether the values are loading, restored from disk, current or stale} */
  State state();

  /**
   * {@return the time since the store last confirmed the values, or empty if it never has} It is
   * the larger of the times on the monotonic clock and the wall clock, so it includes a suspend.
   */
  Optional<Duration> age();

  /** {@return the error that keeps the view from being current, or empty if there is none} */
  Optional<String> problem();

  /**
   * Waits asynchronously for the first values. If the timeout expires, the local copy is used. The
   * stage fails with {@link io.holdfast.kv.UnavailableException} if there is no local copy or the
   * view closes first. The view keeps retrying after a timeout.
   *
   * @param timeout how long to wait for the store
   * @return a stage with {@link State#CURRENT} if the store replied, or {@link State#RESTORED} if
   *     the local copy is in use
   */
  CompletionStage<State> readyAsync(Duration timeout);

  /**
   * Waits for the first values; see {@link #readyAsync}.
   *
   * @param timeout how long to wait for the store
   * @return {@link State#CURRENT} or {@link State#RESTORED}
   * @throws io.holdfast.kv.UnavailableException if the timeout expires without a local copy, or the
   *     view closes first
   * @throws InterruptedException if interrupted while waiting
   */
  default State ready(Duration timeout) throws InterruptedException {
    return Waiting.on(readyAsync(timeout));
  }

  /**
   * Stops watching; the values remain readable. A named view waits up to {@link
   * ConfigOptions#closeTimeout()} for its report to be deleted, so the store can be closed next.
   * Idempotent.
   */
  @Override
  void close();
}

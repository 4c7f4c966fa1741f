package io.holdfast.config;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.time.ThreadScheduler;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * The configuration in a bucket, kept in memory and true by a watch. Thread-safe; reading never
 * blocks and never asks the store.
 *
 * <p>What it shows is always the bucket as it was at one revision: a transaction is seen whole or
 * not at all. Changes arrive in revision order; of several in quick succession only the last state
 * may be seen. While the store cannot be reached the last known values stay, and {@link #state}
 * says so. A key that expires leaves at the next check, or at once where the bucket writes markers.
 */
public interface ConfigView extends AutoCloseable {
  /** Begins to follow {@code bucket}, with every default and threads of its own. */
  static ConfigView on(Bucket bucket) {
    return on(bucket, options -> options);
  }

  /**
   * Begins to follow {@code bucket}, with threads of its own and what {@code adjust} makes of the
   * default options.
   */
  static ConfigView on(Bucket bucket, UnaryOperator<ConfigOptions> adjust) {
    var threads = ThreadScheduler.create("holdfast-config");
    var options = adjust.apply(ConfigOptions.on(threads));
    return WatchedConfig.begun(opener(bucket, options), options, threads::close);
  }

  /** Begins to follow {@code bucket}. */
  static ConfigView on(Bucket bucket, ConfigOptions options) {
    return WatchedConfig.begun(opener(bucket, options), options, () -> {});
  }

  private static BucketOpener opener(Bucket bucket, ConfigOptions options) {
    options
        .instance()
        .ifPresent(
            who -> {
              throw new InvalidArgumentException(
                  "a view of a bucket cannot report for instance '"
                      + who.name()
                      + "', since it does not know the store: open it with"
                      + " ConfigView.on(store, \""
                      + bucket.name()
                      + "\", …)");
            });
    return BucketOpener.of(bucket);
  }

  /**
   * Begins to follow {@code bucket} of {@code store}, which stays the caller's to close, with
   * threads of its own and what {@code adjust} makes of the default options. A bucket that is not
   * there is waited for.
   *
   * @throws InvalidArgumentException when no bucket can have that name
   */
  static ConfigView on(KeyValueStore store, String bucket, UnaryOperator<ConfigOptions> adjust) {
    var threads = ThreadScheduler.create("holdfast-config");
    return WatchedConfig.begun(
        BucketOpener.of(store, bucket), adjust.apply(ConfigOptions.on(threads)), threads::close);
  }

  /** The same with the scheduler that {@code options} have. */
  static ConfigView on(KeyValueStore store, String bucket, ConfigOptions options) {
    return WatchedConfig.begun(BucketOpener.of(store, bucket), options, () -> {});
  }

  /**
   * For a service that has to start while the store is away: begins to follow {@code bucket} once
   * {@code connector} has connected, which is tried until it works, on a thread of the view's own.
   * The store is the view's, and closed with it. With {@link ConfigOptions#localCopy} the values of
   * the last run are there at once.
   *
   * @throws InvalidArgumentException when no bucket can have that name
   */
  static ConfigView connecting(
      StoreConnector connector, String bucket, UnaryOperator<ConfigOptions> adjust) {
    var threads = ThreadScheduler.create("holdfast-config");
    return WatchedConfig.begun(
        new ConnectingOpener(connector, bucket, threads),
        adjust.apply(ConfigOptions.on(threads)),
        threads::close);
  }

  /** The same, connecting on a thread of the scheduler that {@code options} have. */
  static ConfigView connecting(StoreConnector connector, String bucket, ConfigOptions options) {
    return WatchedConfig.begun(
        new ConnectingOpener(connector, bucket, options.scheduler()), options, () -> {});
  }

  /** How much the view knows. */
  enum State {
    /** Nothing: the store has not answered yet, and every value is its default. */
    LOADING,
    /** What the local copy says; the store has not answered since the start. */
    RESTORED,
    /** What the store says. */
    CURRENT,
    /** What the store said last; it cannot be reached now. */
    STALE,
    /** Closed; the last known values stay for ever. */
    CLOSED
  }

  /**
   * The value of {@code key}, of the type that {@code defaultValue} has: text, a number, boolean,
   * Duration or an enum. Ask once and keep it: the view follows each value that was asked for until
   * it is closed. For a single look there is {@link #get}.
   *
   * @param defaultValue while the key has no good value
   * @throws io.holdfast.kv.InvalidArgumentException when there is no codec for the type; else as
   *     {@link #value(String, Codec, Object)}
   */
  <T> ConfigValue<T> value(String key, T defaultValue);

  /**
   * The value of {@code key}; to be asked for once, as {@link #value(String, Object)}.
   *
   * @param defaultValue while the key has no good value
   * @throws io.holdfast.kv.InvalidArgumentException when it is no key, or one that the view does
   *     not follow
   */
  <T> ConfigValue<T> value(String key, Codec<T> codec, T defaultValue);

  /**
   * A record whose components are the keys under {@code prefix}: {@code bind("db",
   * DbSettings.class)} reads the component {@code timeout} from {@code db.timeout}. It changes as a
   * whole, and only to what its constructor accepts. Ask once and keep it, as with {@link
   * #value(String, Object)}.
   *
   * <p>A component may be text, a number, boolean, {@link Duration}, an enum, a {@code List} of
   * these, separated by commas, or a record, whose keys are one level deeper. Its key has to be
   * there, unless the component is an {@code Optional} of these or has a {@link Default}. What is
   * marked {@link Secret} is not shown in messages.
   *
   * @param prefix without a dot at its end; empty: the keys are the components' names
   * @throws io.holdfast.kv.InvalidArgumentException when the record has a component of another
   *     type, or keys that the view does not follow
   */
  <T extends Record> ConfigValue<T> bind(String prefix, Class<T> type);

  /**
   * The same, where a component whose key is not there is as in {@code defaults}, and while nothing
   * good is known all of it is.
   */
  <T extends Record> ConfigValue<T> bind(String prefix, T defaults);

  /**
   * Calls {@code listener} after each change of keys that match {@code filter}: one key, or a
   * pattern such as {@code db.>}. All that changed together comes in one call. Calls come in order,
   * one at a time, on the scheduler's threads and under no lock; the listener may block. What it
   * throws is logged. Changes that arrive while it is busy are merged into one call.
   */
  Subscription onChange(String filter, Consumer<? super ConfigDiff> listener);

  /** Everything, as of one revision. */
  ConfigSnapshot snapshot();

  /** The text of {@code key}, if it has a value. */
  default Optional<String> get(String key) {
    return snapshot().get(key);
  }

  /** The keys that have a value. */
  default Set<String> keys() {
    return snapshot().keys();
  }

  /** The bucket's revision that this view shows; 0: none yet. */
  default long revision() {
    return snapshot().revision();
  }

  /** How much the view knows. */
  State state();

  /** How long ago the store last said what this view shows; empty: never. */
  Optional<Duration> age();

  /** Why the view is not current, for people; empty when it is, or when nothing went wrong yet. */
  Optional<String> problem();

  /**
   * Completes once the store has answered, or after {@code longest} where there is a local copy to
   * go on with, and tells which: {@link State#CURRENT} or {@link State#RESTORED}. Fails with {@link
   * io.holdfast.kv.UnavailableException} when there is neither, or the view is closed before. The
   * view goes on to try in any case.
   */
  CompletionStage<State> readyAsync(Duration longest);

  /** See {@link #readyAsync}. */
  default State ready(Duration longest) throws InterruptedException {
    return Waiting.on(readyAsync(longest));
  }

  /**
   * Ends the watch; values stay readable. Idempotent. Waits only where the view has a name, until
   * its report is gone and no longer than {@link ConfigOptions#closeTimeout}: so the store can be
   * closed next.
   */
  @Override
  void close();
}

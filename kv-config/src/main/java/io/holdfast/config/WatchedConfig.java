package io.holdfast.config;

import io.holdfast.kv.Entry;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Listing;
import io.holdfast.kv.Names;
import io.holdfast.kv.time.ListenerCall;
import io.holdfast.kv.time.Mailbox;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.kv.watch.KeyFilter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements a view as an immutable snapshot that each change replaces with one volatile write.
 *
 * <p>{@link BucketFollower} reads the bucket. In the same mailbox, this class replaces the snapshot
 * and updates every bound value. Listeners are then notified in their own mailboxes. {@link
 * KeptConfig} saves the state for the next start.
 */
final class WatchedConfig implements ConfigView, BucketFollower.Listener {
  private static final Logger log = LoggerFactory.getLogger(WatchedConfig.class);

  private final BucketOpener opener;
  private final Scheduler scheduler;
  private final KeyFilter followed;
  private final Staging staging;
  private final ConfigListener events;
  private final Duration closeTimeout;
  private final Runnable afterClose;
  private final ListenerThreads listenerThreads;
  private final Mailbox mailbox;
  private final KeptConfig kept;
  private final BucketFollower follower;
  private final @Nullable Presence presence;
  private final List<FollowedValue<?>> values = new CopyOnWriteArrayList<>();
  private final List<KeyListener> listeners = new CopyOnWriteArrayList<>();
  private final Readiness readiness;

  private volatile Known known = new Known(Snapshots.EMPTY, State.LOADING, 0, "");

  /**
   * The view's state at one moment.
   *
   * @param confirmedNanos when the store last confirmed the snapshot, on the monotonic clock;
   *     unused while {@link State#LOADING}
   * @param problem why the view is not current, or empty
   */
  private record Known(ConfigSnapshot snapshot, State state, long confirmedNanos, String problem) {}

  private WatchedConfig(BucketOpener opener, ConfigOptions options, Runnable afterClose) {
    this.opener = opener;
    this.scheduler = options.scheduler();
    this.followed = KeyFilter.of(options.keys());
    this.staging = new Staging(options.instance().orElse(null), followed);
    this.events =
        options.meters().isEmpty() ? ConfigListener.NONE : ConfigMeters.of(options, opener.name());
    this.closeTimeout = options.closeTimeout();
    this.afterClose = afterClose;
    this.listenerThreads = new ListenerThreads(this::execute);
    this.mailbox = new Mailbox(listenerThreads.forView());
    this.kept =
        new KeptConfig(
            options
                .localCopy()
                .map(file -> new LocalCopy(file, opener.name(), options.keys()))
                .orElse(null),
            this::execute);
    this.readiness = new Readiness(this, opener.name(), scheduler);
    this.follower =
        new BucketFollower(
            opener, staging.filters(), options.checkInterval(), scheduler, mailbox, this);
    this.presence =
        options
            .instance()
            .map(
                who ->
                    new Presence(
                        opener, who.name(), () -> InstanceReports.of(who, this, values), scheduler))
            .orElse(null);
  }

  /**
   * Creates and starts a view.
   *
   * @param afterClose releases resources created for this view
   */
  static WatchedConfig begun(BucketOpener opener, ConfigOptions options, Runnable afterClose) {
    var view = new WatchedConfig(opener, options, afterClose);
    view.restore();
    view.events.opened(view);
    view.follower.start();
    if (view.presence != null) {
      view.presence.begin();
    }
    return view;
  }

  private void restore() {
    kept.restore()
        .ifPresent(
            found -> {
              var clock = scheduler.clock();
              var age = Duration.between(found.confirmed(), clock.wallTime());
              long ago = age.isNegative() ? 0 : age.toNanos();
              known = new Known(found.known(), State.RESTORED, clock.nanos() - ago, "");
              log.info(
                  "Restored the configuration of bucket '{}' from its local copy: {}",
                  opener.name(),
                  found.known());
            });
  }

  /** Submits a task. Rejection is ignored once the view is closed. */
  private void execute(Runnable task) {
    try {
      scheduler.execute(task);
    } catch (RejectedExecutionException e) {
      if (!follower.isClosed()) {
        throw e;
      }
    }
  }

  @Override
  public void listed(Listing<Entry> found) {
    var before = known;
    var now = staging.seen(Snapshots.of(found.items(), found.revision()));
    known = new Known(now, State.CURRENT, scheduler.clock().nanos(), "");
    if (now.revision() < before.snapshot.revision()) {
      log.warn(
          "Bucket '{}' went back from revision {} to {}, so it was restored from a backup"
              + " or recreated; using its current values",
          opener.name(),
          before.snapshot.revision(),
          now.revision());
    }
    if (!before.problem.isEmpty()) {
      log.info("Resumed watching bucket '{}': {}", opener.name(), now);
    }
    if (before.state == State.LOADING
        || !Snapshots.items(before.snapshot).equals(Snapshots.items(now))) {
      changed(before.snapshot, now);
    }
    keep();
    if (!readiness.isAnswered()) {
      // Save the local copy first, so that a ready service can restart without the store.
      kept.behind(readiness::answered);
    }
  }

  private void changed(ConfigSnapshot before, ConfigSnapshot now) {
    // Copied first: a listener registered in reaction to this change must not receive it.
    var concerned = List.copyOf(listeners);
    // Update all values before notifying, so that listeners see a consistent state.
    var announcements = values.stream().map(value -> take(value, now)).toList();
    announcements.forEach(Runnable::run);
    if (!concerned.isEmpty()) {
      var diff = ConfigDiff.between(before, now);
      concerned.forEach(listener -> listener.changed(before, now, diff));
    }
  }

  private void keep() {
    var now = known;
    var clock = scheduler.clock();
    var confirmed = clock.wallTime().minusNanos(clock.nanos() - now.confirmedNanos);
    kept.keep(now.snapshot, confirmed, values);
  }

  @Override
  public void failed(String why) {
    var before = known;
    var state = before.state == State.CURRENT ? State.STALE : before.state;
    known = new Known(before.snapshot, state, before.confirmedNanos, why);
    if (before.problem.isEmpty()) {
      log.warn(
          "Cannot watch bucket '{}', retrying; the configuration is {}: {}",
          opener.name(),
          state,
          why);
    }
  }

  @Override
  public <T> ConfigValue<T> value(String key, T defaultValue) {
    return value(key, codecOf(defaultValue), defaultValue);
  }

  @SuppressWarnings("unchecked") // The codec for a value's class decodes values of that type.
  private static <T> Codec<T> codecOf(T value) {
    if (value instanceof List<?> list && !list.isEmpty()) {
      return (Codec<T>) Codec.listOf(codecOf(list.get(0)));
    }
    // An enum constant with a body has its own subclass.
    Class<?> type =
        value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass();
    return (Codec<T>) Codec.of(type);
  }

  @Override
  public <T> ConfigValue<T> value(String key, Codec<T> codec, T defaultValue) {
    return follow(new KeyReader<>(Names.checkKey(key), codec, defaultValue));
  }

  @Override
  public <T extends Record> ConfigValue<T> bind(String prefix, Class<T> type) {
    return follow(RecordBinding.of(prefix, type, null));
  }

  @Override
  @SuppressWarnings("unchecked") // Records are final, so the runtime class is exactly T.
  public <T extends Record> ConfigValue<T> bind(String prefix, T defaults) {
    return follow(RecordBinding.of(prefix, (Class<T>) defaults.getClass(), defaults));
  }

  private <T> ConfigValue<T> follow(Reader<T> reader) {
    for (String key : reader.keys()) {
      if (!followed.matches(key)) {
        throw new InvalidArgumentException(
            "key '"
                + key
                + "' is outside the view's filters "
                + followed.patterns()
                + ": add it to ConfigOptions.keys");
      }
    }
    var value =
        new FollowedValue<>(
            reader, events, calls(reader.name()), new Mailbox(listenerThreads), scheduler.clock());
    value.begin(kept.accepted());
    // Update now so the caller can read it, and again in the mailbox so no change is missed.
    take(value);
    mailbox.execute(
        () -> {
          values.add(value);
          take(value).run();
          if (known.state == State.CURRENT) {
            keep();
          }
        });
    return value;
  }

  private Runnable take(FollowedValue<?> value) {
    var now = known;
    return now.state == State.LOADING ? () -> {} : take(value, now.snapshot);
  }

  /** Updates one value. A failure, such as in its {@code equals}, must not affect other values. */
  private static Runnable take(FollowedValue<?> value, ConfigSnapshot now) {
    try {
      return value.follow(now);
    } catch (Throwable e) {
      log.error(
          "Failed to update configuration '{}' to revision {}; other values are unaffected",
          value.key(),
          now.revision(),
          e);
      return () -> {};
    }
  }

  private ListenerCall calls(String name) {
    return new ListenerCall("configuration '" + name + "'", scheduler.clock());
  }

  @Override
  public Subscription onChange(String filter, Consumer<? super ConfigDiff> listener) {
    var added =
        new KeyListener(
            KeyFilter.of(Names.checkFilter(filter)),
            listener,
            calls(filter),
            new Mailbox(listenerThreads),
            scheduler.clock());
    listeners.add(added);
    return () -> listeners.remove(added);
  }

  @Override
  public ConfigSnapshot snapshot() {
    return known.snapshot;
  }

  @Override
  public State state() {
    return follower.isClosed() ? State.CLOSED : known.state;
  }

  @Override
  public Optional<Duration> age() {
    var now = known;
    return now.state == State.LOADING
        ? Optional.empty()
        : Optional.of(Duration.ofNanos(scheduler.clock().nanos() - now.confirmedNanos));
  }

  @Override
  public Optional<String> problem() {
    return Optional.of(known.problem).filter(text -> !text.isEmpty());
  }

  @Override
  public CompletionStage<State> readyAsync(Duration longest) {
    return readiness.within(longest);
  }

  @Override
  public void close() {
    boolean first = !follower.isClosed();
    follower.close();
    if (!first) {
      return;
    }
    events.closed();
    readiness.closed();
    if (presence == null) {
      free();
    } else {
      presence.end(this::free, known.state == State.CURRENT ? closeTimeout : Duration.ZERO);
    }
  }

  private void free() {
    opener.close();
    afterClose.run();
  }
}

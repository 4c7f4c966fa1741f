package io.holdfast.config.internal.view;

import io.holdfast.config.ConfigSnapshot;
import io.holdfast.config.ConfigValue;
import io.holdfast.config.InvalidConfigException;
import io.holdfast.config.Subscription;
import io.holdfast.config.internal.binding.ValidationErrors;
import io.holdfast.config.internal.binding.ValueReader;
import io.holdfast.config.internal.snapshot.Snapshots;
import io.holdfast.config.internal.snapshot.StoredValue;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.thread.Mailbox;
import io.holdfast.kv.internal.time.ListenerCall;
import io.holdfast.kv.time.Clock;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The decoded state and listeners of one bound value. {@link #update} is called by one thread at a
 * time; readers see an immutable state through a volatile field.
 */
final class BoundValue<T> implements ConfigValue<T> {
  private static final Log log = Log.of(BoundValue.class);

  private final ValueReader<T> reader;
  private final ConfigListener events;
  private final ListenerCall calls;
  private final ConflatingQueue<Change<T>> callbacks;
  private final List<Consumer<Change<T>>> listeners = new CopyOnWriteArrayList<>();
  private final List<Consumer<Change<T>>> rejectionListeners = new CopyOnWriteArrayList<>();
  private final Set<String> keys;
  private final FirstAnswer answer;
  private final Supplier<UnavailableException> notLoaded;

  /** The value if no key is stored. It applies only once the store has said so. */
  private final @Nullable T unset;

  private volatile State<T> state = new State<>(null, 0, false, null, null);

  /** Whether the store has supplied a valid value, or its history has been searched for one. */
  private boolean settled;

  /**
   * Creates a value that has not been loaded.
   *
   * @param answer holds reads back until a value or its lack is known
   * @param notLoaded creates the failure of a read before the first load
   */
  BoundValue(
      ValueReader<T> reader,
      ConfigListener events,
      ListenerCall calls,
      Mailbox callbacks,
      Clock clock,
      FirstAnswer answer,
      Supplier<UnavailableException> notLoaded) {
    this.reader = reader;
    this.keys = Set.copyOf(reader.sources());
    this.events = events;
    this.calls = calls;
    this.callbacks = new ConflatingQueue<>(callbacks, clock, Change::then);
    this.answer = answer;
    this.notLoaded = notLoaded;
    this.unset = reader.read(Snapshots.EMPTY, new ValidationErrors());
  }

  /**
   * The result of the latest decoding.
   *
   * @param value the value in effect, or null if none has been valid
   * @param revision the revision of that value
   * @param source the latest stored values, valid or not; null before the first load
   */
  private record State<T>(
      @Nullable T value,
      long revision,
      boolean isDefault,
      @Nullable ConfigSnapshot source,
      @Nullable Rejection rejection) {}

  /** A transition; {@code before} is null if there was no value yet. */
  private record Change<T>(@Nullable T before, State<T> after) {
    Change<T> then(Change<T> next) {
      return before == null ? next : new Change<>(before, next.after);
    }
  }

  /** Returns the keys that this value is decoded from. */
  Set<String> keys() {
    return keys;
  }

  /** Restores the value that a previous run accepted, for use until the store replies. */
  void restore(ConfigSnapshot accepted) {
    var source = Snapshots.only(accepted, keys);
    T value =
        Snapshots.items(source).isEmpty() ? null : reader.read(source, new ValidationErrors());
    if (value != null) {
      state = new State<>(value, revision(source, null), false, null, null);
    }
  }

  /** Returns whether the stored value is invalid, and the history may have a later valid one. */
  boolean needsHistory() {
    return !settled && state.rejection != null;
  }

  /**
   * Takes the first valid one of {@code substitutes}. The stored value stays rejected.
   *
   * @return a task that notifies the listeners
   */
  Runnable recover(Stream<ConfigSnapshot> substitutes) {
    settled = true;
    try {
      var before = state;
      for (var each = substitutes.iterator(); each.hasNext(); ) {
        ConfigSnapshot source = each.next();
        T value = reader.read(source, new ValidationErrors());
        if (value != null) {
          boolean isDefault = source.keys().isEmpty();
          state =
              new State<>(
                  value, revision(source, null), isDefault, before.source, before.rejection);
          log.info(
              "Using revision {} of configuration '{}', its last valid one", state.revision, key());
          return notification(listeners, before);
        }
      }
      return () -> {};
    } finally {
      answer.release();
    }
  }

  /** Lets waiting reads fail, because no answer is to be expected soon. */
  void stopWaiting() {
    answer.release();
  }

  /**
   * Updates the value from a newer snapshot.
   *
   * @param fromStore false if the snapshot is the local copy
   * @return a task that notifies the listeners; run it after all values have been updated
   */
  Runnable update(ConfigSnapshot now, boolean fromStore) {
    Runnable notification = decode(now);
    settled |= fromStore && state.rejection == null;
    if (state.value != null) {
      answer.release();
    }
    return notification;
  }

  private Runnable decode(ConfigSnapshot now) {
    var before = state;
    var source = Snapshots.only(now, keys);
    if (before.source != null && Snapshots.items(source).equals(Snapshots.items(before.source))) {
      return () -> {};
    }
    long revision = revision(source, before.source);
    var errors = new ValidationErrors();
    T value = reader.read(source, errors);
    if (value == null) {
      return reject(before, source, new Rejection(revision, errors.toString()));
    }
    // Call the user's equals() first, so that an exception leaves the state unchanged.
    boolean same = value.equals(before.value);
    state = new State<>(value, revision, Snapshots.items(source).isEmpty(), source, null);
    if (same) {
      return () -> {};
    }
    if (before.value != null || !value.equals(unset)) {
      events.changed();
    }
    // Read the listeners after publishing: one that registered and saw the old value is notified.
    return notification(listeners, before);
  }

  private Runnable notification(List<Consumer<Change<T>>> registered, State<T> before) {
    var recipients = List.copyOf(registered);
    var change = new Change<T>(before.value == null ? unset : before.value, state);
    return () -> recipients.forEach(listener -> callbacks.offer(listener, change));
  }

  private Runnable reject(State<T> before, ConfigSnapshot source, Rejection rejection) {
    log.warn(
        "Rejected configuration '{}' at revision {}, {}: {}",
        key(),
        rejection.revision(),
        before.value == null
            ? "searching the history for a valid value"
            : before.isDefault ? "keeping the default" : "keeping the previous value",
        rejection.reason());
    events.rejected();
    state = new State<>(before.value, before.revision, before.isDefault, source, rejection);
    return notification(rejectionListeners, before);
  }

  /** Returns the newest entry's revision, or the snapshot's revision if a key was removed. */
  private static long revision(ConfigSnapshot source, @Nullable ConfigSnapshot before) {
    boolean lost = before != null && !source.keys().containsAll(before.keys());
    return lost
        ? source.revision()
        : Snapshots.items(source).values().stream()
            .mapToLong(StoredValue::revision)
            .max()
            .orElse(0);
  }

  @Override
  public String key() {
    return reader.name();
  }

  @Override
  public T get() {
    if (state.value == null) {
      answer.await();
    }
    var now = state;
    if (now.value != null) {
      return now.value;
    }
    if (now.rejection != null) {
      throw new InvalidConfigException(now.rejection.reason());
    }
    throw notLoaded.get();
  }

  @Override
  public long revision() {
    return state.revision;
  }

  @Override
  public boolean isDefault() {
    if (state.value == null) {
      answer.await();
    }
    return state.isDefault;
  }

  @Override
  public Optional<Rejection> rejection() {
    return Optional.ofNullable(state.rejection);
  }

  @Override
  public Subscription onChange(BiConsumer<? super T, ? super T> listener) {
    return listen(
        listeners,
        "a new value",
        change -> {
          T before = change.before;
          T after = change.after.value;
          // Merged changes may cancel out.
          if (before != null && after != null && !after.equals(before)) {
            listener.accept(before, after);
          }
        });
  }

  @Override
  public Subscription subscribe(Consumer<? super T> user) {
    var newest = new LatestValue(user);
    Consumer<Change<T>> guarded = change -> calls.tell("the current value", newest::deliver);
    listeners.add(guarded);
    callbacks.offer(guarded, new Change<>(null, state));
    return () -> listeners.remove(guarded);
  }

  @Override
  public Subscription onRejection(Consumer<? super Rejection> listener) {
    return listen(
        rejectionListeners,
        "a rejected value",
        change -> listener.accept(Objects.requireNonNull(change.after.rejection)));
  }

  private Subscription listen(
      List<Consumer<Change<T>>> registered, String event, Consumer<Change<T>> listener) {
    Consumer<Change<T>> guarded = change -> calls.tell(event, () -> listener.accept(change));
    registered.add(guarded);
    return () -> registered.remove(guarded);
  }

  /** Passes each distinct current value to a consumer. Confined to the callback mailbox. */
  private final class LatestValue {
    private final Consumer<? super T> user;
    private @Nullable T delivered;

    LatestValue(Consumer<? super T> user) {
      this.user = user;
    }

    void deliver() {
      T now = state.value;
      if (now != null && !now.equals(delivered)) {
        delivered = now;
        user.accept(now);
      }
    }
  }
}

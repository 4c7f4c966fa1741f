package io.holdfast.config.internal.view;

import io.holdfast.config.ConfigSnapshot;
import io.holdfast.config.internal.snapshot.Snapshots;
import io.holdfast.kv.internal.thread.Mailbox;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a view saves in its {@link LocalCopy}: the stored values and the last valid ones. A
 * last valid value thus survives a restart even if the stored one is invalid.
 *
 * <p>Confined to the view's mailbox, except for {@link #accepted}. The file is written in a
 * separate mailbox.
 */
final class ConfigPersistence {
  private final @Nullable LocalCopy file;
  private final Mailbox disk;
  private volatile Saved newest = new Saved(Snapshots.EMPTY, Snapshots.EMPTY, Instant.MIN);

  /** Creates an instance that saves nothing if {@code file} is null. */
  ConfigPersistence(@Nullable LocalCopy file, Executor threads) {
    this.file = file;
    this.disk = new Mailbox(threads);
  }

  /**
   * The contents of the file.
   *
   * @param known the stored values
   * @param accepted the last values that passed validation
   * @param confirmed when the store last confirmed {@code known}
   */
  record Saved(ConfigSnapshot known, ConfigSnapshot accepted, Instant confirmed) {}

  /** Loads the state saved by a previous run, if any. */
  Optional<Saved> restore() {
    Optional<Saved> found = file == null ? Optional.empty() : file.read();
    found.ifPresent(kept -> newest = kept);
    return found;
  }

  /** Returns the last values that passed validation, in this run or a previous one. */
  ConfigSnapshot accepted() {
    return newest.accepted;
  }

  /** Saves snapshot {@code now} in the background. It must already be applied to {@code values}. */
  void save(ConfigSnapshot now, Instant confirmed, List<BoundValue<?>> values) {
    LocalCopy copy = file;
    if (copy != null) {
      newest = new Saved(now, acceptedValues(now, values), confirmed);
      // Reads the field when the task runs, so that a slow disk skips outdated states.
      disk.execute(() -> copy.save(newest));
    }
  }

  /** Updates the accepted values. Unbound keys are retained, since they may be bound later. */
  private ConfigSnapshot acceptedValues(ConfigSnapshot now, List<BoundValue<?>> values) {
    var texts = new TreeMap<>(Snapshots.items(newest.accepted));
    for (var value : values) {
      if (value.rejection().isEmpty()) {
        texts.keySet().removeAll(value.keys());
        texts.putAll(Snapshots.items(Snapshots.only(now, value.keys())));
      }
    }
    return Snapshots.create(now.revision(), texts);
  }

  /** Runs {@code task} after pending saves finish. */
  void afterSave(Runnable task) {
    disk.execute(task);
  }
}

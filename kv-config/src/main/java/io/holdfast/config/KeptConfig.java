package io.holdfast.config;

import io.holdfast.kv.time.Mailbox;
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
final class KeptConfig {
  private final @Nullable LocalCopy file;
  private final Mailbox disk;
  private volatile Kept newest = new Kept(Snapshots.EMPTY, Snapshots.EMPTY, Instant.MIN);

  /** Creates an instance that saves nothing if {@code file} is null. */
  KeptConfig(@Nullable LocalCopy file, Executor threads) {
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
  record Kept(ConfigSnapshot known, ConfigSnapshot accepted, Instant confirmed) {}

  /** Loads the state saved by a previous run, if any. */
  Optional<Kept> restore() {
    Optional<Kept> found = file == null ? Optional.empty() : file.read();
    found.ifPresent(kept -> newest = kept);
    return found;
  }

  /** Returns the last values that passed validation, in this run or a previous one. */
  ConfigSnapshot accepted() {
    return newest.accepted;
  }

  /** Saves snapshot {@code now} in the background. It must already be applied to {@code values}. */
  void keep(ConfigSnapshot now, Instant confirmed, List<FollowedValue<?>> values) {
    LocalCopy copy = file;
    if (copy != null) {
      newest = new Kept(now, judged(now, values), confirmed);
      // Reads the field when the task runs, so that a slow disk skips outdated states.
      disk.execute(() -> copy.save(newest));
    }
  }

  /** Updates the accepted values. Unbound keys are retained, since they may be bound later. */
  private ConfigSnapshot judged(ConfigSnapshot now, List<FollowedValue<?>> values) {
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
  void behind(Runnable task) {
    disk.execute(task);
  }
}

package io.holdfast.config.internal.rollout;

import io.holdfast.config.ConfigSnapshot;
import io.holdfast.config.Instance;
import io.holdfast.config.StagedChange;
import io.holdfast.config.internal.snapshot.Snapshots;
import io.holdfast.config.internal.snapshot.StoredValue;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.watch.KeyFilter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Overlays the staged change on a snapshot if this instance is in its audience, and always hides
 * the reserved key. Not thread-safe.
 */
public final class StagedOverlay {
  private static final Log log = Log.of(StagedOverlay.class);

  private final @Nullable Instance instance;
  private final KeyFilter followed;

  /** The entry that {@link #change} was parsed from, to avoid parsing it again. */
  private @Nullable StoredValue source;

  private @Nullable StagedChange change;

  /** Creates an overlay. A null (unnamed) instance never sees staged changes. */
  public StagedOverlay(@Nullable Instance instance, KeyFilter followed) {
    this.instance = instance;
    this.followed = followed;
  }

  /** Returns the filters to watch, including the reserved key for a named instance. */
  public List<String> filters() {
    var filters = new ArrayList<>(followed.patterns());
    if (instance != null && !followed.matches(StagedChanges.KEY)) {
      filters.add(StagedChanges.KEY);
    }
    return filters;
  }

  /** Returns {@code stored} as this instance should see it. */
  public ConfigSnapshot apply(ConfigSnapshot stored) {
    StoredValue staged = Snapshots.items(stored).get(StagedChanges.KEY);
    if (staged == null) {
      return stored;
    }
    var plain = Snapshots.without(stored, StagedChanges.KEY);
    if (instance == null) {
      return plain;
    }
    if (!staged.equals(source)) {
      source = staged;
      change = read(staged);
    }
    return change != null && change.withdrawn().isEmpty() && change.audience().includes(instance)
        ? Snapshots.staged(plain, change.revision(), change.values(), followed::matches)
        : plain;
  }

  private static @Nullable StagedChange read(StoredValue staged) {
    try {
      return StagedChanges.read(staged.revision(), staged.value());
    } catch (InvalidArgumentException e) {
      log.warn("Ignoring a malformed staged change: {}", e.getMessage());
      return null;
    }
  }
}

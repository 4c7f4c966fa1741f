package io.holdfast.config;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.watch.KeyFilter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Overlays the staged change on a snapshot if this instance is in its audience, and always hides
 * the reserved key. Not thread-safe.
 */
final class Staging {
  private static final Logger log = LoggerFactory.getLogger(Staging.class);

  private final @Nullable Instance instance;
  private final KeyFilter followed;

  /** The entry that {@link #change} was parsed from, to avoid parsing it again. */
  private @Nullable Item source;

  private @Nullable StagedChange change;

  /** Creates an overlay. A null (unnamed) instance never sees staged changes. */
  Staging(@Nullable Instance instance, KeyFilter followed) {
    this.instance = instance;
    this.followed = followed;
  }

  /** Returns the filters to watch, including the reserved key for a named instance. */
  List<String> filters() {
    var filters = new ArrayList<>(followed.patterns());
    if (instance != null && !followed.matches(StagedChanges.KEY)) {
      filters.add(StagedChanges.KEY);
    }
    return filters;
  }

  /** Returns {@code stored} as this instance should see it. */
  ConfigSnapshot seen(ConfigSnapshot stored) {
    Item staged = Snapshots.items(stored).get(StagedChanges.KEY);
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
        ? StagedChanges.apply(change, plain, followed::matches)
        : plain;
  }

  private static @Nullable StagedChange read(Item staged) {
    try {
      return StagedChanges.read(staged.revision(), staged.value());
    } catch (InvalidArgumentException e) {
      log.warn("Ignoring a malformed staged change: {}", e.getMessage());
      return null;
    }
  }
}

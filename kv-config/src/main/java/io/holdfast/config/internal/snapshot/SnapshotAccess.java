package io.holdfast.config.internal.snapshot;

import io.holdfast.config.ConfigSnapshot;
import java.lang.invoke.MethodHandles;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Gives the internal packages access to the private parts of {@link ConfigSnapshot}. It has no
 * static initializer, so the two classes cannot deadlock during initialization.
 */
public abstract class SnapshotAccess {
  private static volatile @Nullable SnapshotAccess instance;

  protected SnapshotAccess() {}

  /** Called once, when {@link ConfigSnapshot} is initialized. */
  public static void register(SnapshotAccess access) {
    instance = access;
  }

  static SnapshotAccess get() {
    if (instance == null) {
      try {
        MethodHandles.lookup().ensureInitialized(ConfigSnapshot.class);
      } catch (IllegalAccessException e) {
        throw new LinkageError("cannot initialize ConfigSnapshot", e);
      }
    }
    return Objects.requireNonNull(instance);
  }

  protected abstract ConfigSnapshot create(
      long revision, SharedMap<StoredValue> items, StoredOrder order, long staged);

  protected abstract StoredOrder order(ConfigSnapshot snapshot);

  protected abstract SharedMap<StoredValue> items(ConfigSnapshot snapshot);
}

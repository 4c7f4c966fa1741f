package io.holdfast.spring.internal.config;

import io.holdfast.config.ConfigSnapshot;
import io.holdfast.config.internal.snapshot.SharedMap;
import io.holdfast.config.internal.snapshot.Snapshots;
import io.holdfast.config.internal.snapshot.StoredValue;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A bucket's values as text, in order. Immutable; {@link #next} shares what has not changed. */
final class Settings extends AbstractMap<String, Object> {
  static final Settings NONE =
      new Settings(SharedMap.empty(), SharedMap.empty(), new SettingKeys(List.of()), null);

  private final SharedMap<Object> texts;
  private final SharedMap<Object> withPlaceholders;
  private final SettingKeys keys;

  /** The snapshot that has these values, or null if they come from elsewhere. */
  private final @Nullable ConfigSnapshot origin;

  private Settings(
      SharedMap<Object> texts,
      SharedMap<Object> withPlaceholders,
      SettingKeys keys,
      @Nullable ConfigSnapshot origin) {
    this.texts = texts;
    this.withPlaceholders = withPlaceholders;
    this.keys = keys;
    this.origin = origin;
  }

  static Settings from(Map<String, Object> values) {
    if (values instanceof Settings settings) {
      return settings;
    }
    var changes = new HashMap<String, Optional<Object>>();
    values.forEach((key, value) -> changes.put(key, Optional.of(value)));
    return NONE.with(changes, new SettingKeys(values.keySet()), null);
  }

  static Settings from(ConfigSnapshot snapshot) {
    return NONE.next(snapshot);
  }

  /** Returns the values of {@code snapshot}. */
  Settings next(ConfigSnapshot snapshot) {
    SharedMap<StoredValue> items = Snapshots.items(snapshot);
    Collection<String> replaced =
        origin == null
            ? Stream.concat(texts.keySet().stream(), items.keySet().stream()).toList()
            : Snapshots.items(origin).replacedIn(items);
    var changes = new HashMap<String, Optional<Object>>();
    for (String key : replaced) {
      changes.put(key, Optional.ofNullable(items.get(key)).map(item -> item.value().utf8()));
    }
    boolean sameKeys =
        origin != null
            && replaced.stream().allMatch(key -> texts.containsKey(key) == items.containsKey(key))
            && Snapshots.order(origin).isSame(Snapshots.order(snapshot));
    List<String> ordered = sameKeys ? keys.ordered() : snapshot.orderedKeys();
    return with(
        changes,
        sameKeys || ordered.equals(keys.ordered()) ? keys : new SettingKeys(ordered),
        snapshot);
  }

  private Settings with(
      Map<String, Optional<Object>> changes, SettingKeys order, @Nullable ConfigSnapshot snapshot) {
    var placeholders = new HashMap<>(changes);
    placeholders.replaceAll((key, value) -> value.filter(text -> text.toString().contains("${")));
    return new Settings(texts.with(changes), withPlaceholders.with(placeholders), order, snapshot);
  }

  SettingKeys keys() {
    return keys;
  }

  /** Returns the values that contain a placeholder. */
  Map<String, Object> withPlaceholders() {
    return withPlaceholders;
  }

  boolean isReadBy(SettingsCheck.Target target) {
    return keys.anyUnder(target.prefix());
  }

  /** Returns the keys that {@code after} adds, removes or gives another value. */
  List<String> revaluedIn(Settings after) {
    return texts.changedIn(after.texts);
  }

  /** Returns the keys that changed or moved. */
  Set<String> changedIn(Settings after) {
    var changed = new TreeSet<>(revaluedIn(after));
    changed.addAll(keys.movedIn(after.keys));
    return changed;
  }

  @Override
  public @Nullable Object get(@Nullable Object key) {
    return texts.get(key);
  }

  @Override
  public boolean containsKey(@Nullable Object key) {
    return texts.containsKey(key);
  }

  @Override
  public Set<Entry<String, Object>> entrySet() {
    return new AbstractSet<>() {
      @Override
      public Iterator<Entry<String, Object>> iterator() {
        return keys.ordered().stream()
            .map(key -> Map.entry(key, Objects.requireNonNull(texts.get(key))))
            .iterator();
      }

      @Override
      public int size() {
        return texts.size();
      }
    };
  }
}

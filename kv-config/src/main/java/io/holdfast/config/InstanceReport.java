package io.holdfast.config;

import io.holdfast.config.ConfigValue.Rejection;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The configuration status that one instance has reported. Immutable.
 *
 * <p>It is stored as properties: {@code revision}, {@code state}, {@code staged}, {@code
 * label.NAME}, {@code refused.VALUE} (a revision, a space and the reason), and {@code
 * accepted.VALUE}. Unknown properties are ignored.
 *
 * @param instance the reporting instance
 * @param revision the revision that its view shows, or 0 if nothing has been loaded
 * @param state the state of its view
 * @param staged the revision of the {@link StagedChange} that it sees, or 0 if none
 * @param refusals the stored values that it rejects, sorted by key or record prefix; the last valid
 *     values stay in effect
 * @param accepted for each rejected value that has a valid one in effect, its {@linkplain
 *     ConfigValue#revision revision}; earlier releases report none
 */
public record InstanceReport(
    Instance instance,
    long revision,
    ConfigView.State state,
    long staged,
    Map<String, Rejection> refusals,
    Map<String, Long> accepted) {

  /** Creates a report with copies of the maps. */
  public InstanceReport {
    refusals = Collections.unmodifiableMap(new TreeMap<>(refusals));
    accepted = Map.copyOf(accepted);
  }

  /**
   * Creates a report without accepted revisions.
   *
   * @param instance the reporting instance
   * @param revision the revision that its view shows
   * @param state the state of its view
   * @param staged the revision of the staged change that it sees, or 0
   * @param refusals the stored values that it rejects
   */
  public InstanceReport(
      Instance instance,
      long revision,
      ConfigView.State state,
      long staged,
      Map<String, Rejection> refusals) {
    this(instance, revision, state, staged, refusals, Map.of());
  }

  /** Returns the instance's name and its first rejection caused by {@code change}, if any. */
  Optional<String> rejectionOf(StagedChange change) {
    return staged == change.revision()
        ? refusals.entrySet().stream()
            .filter(refused -> isDueTo(change, refused.getKey(), refused.getValue()))
            .map(refused -> instance.name() + ": " + refused.getValue().reason())
            .findFirst()
        : Optional.empty();
  }

  /**
   * Attributes a rejection to a change of the same setting, unless the rejection is older. An
   * instance that never saw a deleted key reports the older revision of the remaining keys.
   */
  private static boolean isDueTo(StagedChange change, String name, Rejection why) {
    return change.valuesOf(name).stream()
        .anyMatch(value -> why.revision() >= change.revision() || value.isEmpty());
  }
}

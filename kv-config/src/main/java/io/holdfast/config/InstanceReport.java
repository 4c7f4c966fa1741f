package io.holdfast.config;

import io.holdfast.config.ConfigValue.Rejection;
import io.holdfast.kv.Entry;
import io.holdfast.kv.InvalidArgumentException;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The configuration status that one instance has reported. Immutable.
 *
 * <p>It is stored as properties: {@code revision}, {@code state}, {@code staged}, {@code
 * label.NAME}, and {@code refused.VALUE} (a revision, a space and the reason). Unknown properties
 * are ignored.
 *
 * @param instance the reporting instance
 * @param revision the revision that its view shows, or 0 if nothing has been loaded
 * @param state the state of its view
 * @param staged the revision of the {@link StagedChange} that it sees, or 0 if none
 * @param refusals the stored values that it rejects, sorted by key or record prefix; the last valid
 *     values stay in effect
 */
public record InstanceReport(
    Instance instance,
    long revision,
    ConfigView.State state,
    long staged,
    Map<String, Rejection> refusals) {
  private static final String REVISION = "revision";
  private static final String STATE = "state";
  private static final String STAGED = "staged";
  private static final String LABEL = "label.";
  private static final String REFUSED = "refused.";

  /** Creates a report with a copy of the rejections. */
  public InstanceReport {
    refusals = Collections.unmodifiableMap(new TreeMap<>(refusals));
  }

  /** Builds the report for a view and its bound values. */
  static InstanceReport of(
      Instance instance, ConfigView view, Collection<? extends ConfigValue<?>> values) {
    var refusals = new TreeMap<String, Rejection>();
    for (ConfigValue<?> value : values) {
      value.rejection().ifPresent(why -> refusals.put(value.key(), why));
    }
    var shown = view.snapshot();
    return new InstanceReport(instance, shown.revision(), view.state(), shown.staged(), refusals);
  }

  /** Returns the instance's name and its first rejection caused by {@code change}, if any. */
  Optional<String> complaint(StagedChange change) {
    return staged == change.revision()
        ? refusals.entrySet().stream()
            .filter(refused -> isDueTo(change, refused.getKey(), refused.getValue()))
            .map(refused -> instance.name() + ": " + refused.getValue().reason())
            .findFirst()
        : Optional.empty();
  }

  /**
   * Attributes a rejection to a change by revision. Deletions are checked separately: an instance
   * that never saw the deleted key reports the older revision of the remaining keys.
   */
  private static boolean isDueTo(StagedChange change, String name, Rejection why) {
    return why.revision() >= change.revision() || change.deletesUnder(name);
  }

  /**
   * Parses a report whose key is the instance's name.
   *
   * @throws InvalidArgumentException if the entry is malformed
   */
  static InstanceReport read(Entry entry) {
    String source = "the report of instance '" + entry.key() + "'";
    var fields = PropertiesText.read(source, entry.value().utf8());
    try {
      var refusals = new TreeMap<String, Rejection>();
      PropertiesText.under(REFUSED, fields)
          .forEach((name, text) -> refusals.put(name, rejection(text)));
      return new InstanceReport(
          new Instance(entry.key(), PropertiesText.under(LABEL, fields)),
          Long.parseLong(fields.getOrDefault(REVISION, "none")),
          ConfigView.State.valueOf(fields.getOrDefault(STATE, "none")),
          Long.parseLong(fields.getOrDefault(STAGED, "0")),
          refusals);
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      throw new InvalidArgumentException(
          source
              + " cannot be parsed; another version or program may have written it: "
              + e.getMessage(),
          e);
    }
  }

  private static Rejection rejection(String text) {
    int blank = text.indexOf(' ');
    return new Rejection(Long.parseLong(text.substring(0, blank)), text.substring(blank + 1));
  }

  /** Serializes a report for {@link #read}. */
  String text() {
    var fields = new TreeMap<String, String>();
    fields.put(REVISION, Long.toString(revision));
    fields.put(STATE, state.name());
    fields.put(STAGED, Long.toString(staged));
    instance.labels().forEach((name, text) -> fields.put(LABEL + name, text));
    refusals.forEach(
        (name, why) -> fields.put(REFUSED + name, why.revision() + " " + why.reason()));
    return PropertiesText.write(fields);
  }
}

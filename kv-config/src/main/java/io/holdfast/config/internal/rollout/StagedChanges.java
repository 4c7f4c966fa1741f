package io.holdfast.config.internal.rollout;

import io.holdfast.config.Audience;
import io.holdfast.config.Fleet;
import io.holdfast.config.StagedChange;
import io.holdfast.config.internal.text.PropertiesText;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.Headers;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.WriteOptions;
import io.holdfast.kv.internal.MessageHeader;
import io.holdfast.kv.internal.SettingsLayout;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Encodes and withdraws a {@link StagedChange}. */
public final class StagedChanges {
  /** The reserved key that stores the staged change. */
  public static final String KEY = SettingsLayout.STAGED_KEY;

  private static final String PUT = SettingsLayout.PUT;
  private static final String DELETE = "delete.";
  private static final String PERCENT = "percent";
  private static final String LABEL = "label.";
  private static final String MAX_REFUSALS = "most-refusals";
  private static final String SINCE = "since";
  private static final String WITHDRAWN = "withdrawn";

  private StagedChanges() {}

  public static StagedChange read(Entry entry) {
    return read(entry.revision(), entry.value());
  }

  /**
   * Parses the value of {@link #KEY}.
   *
   * @param revision the entry's revision
   * @throws InvalidArgumentException if the value is malformed
   */
  static StagedChange read(long revision, Bytes text) {
    var fields = PropertiesText.read("the staged change", text.utf8());
    var values = new TreeMap<String, Optional<String>>();
    PropertyGroups.under(PUT, fields).forEach((key, value) -> values.put(key, Optional.of(value)));
    PropertyGroups.under(DELETE, fields).keySet().forEach(key -> values.put(key, Optional.empty()));
    try {
      return new StagedChange(
          Long.parseLong(fields.getOrDefault(SINCE, Long.toString(revision))),
          new Audience(
              Integer.parseInt(fields.getOrDefault(PERCENT, "none")),
              PropertyGroups.under(LABEL, fields),
              Integer.parseInt(
                  fields.getOrDefault(MAX_REFUSALS, Integer.toString(Integer.MAX_VALUE)))),
          values,
          fields.getOrDefault(WITHDRAWN, ""));
    } catch (NumberFormatException e) {
      throw new InvalidArgumentException(
          "the staged change at revision " + revision + " cannot be read: " + e.getMessage(), e);
    }
  }

  /** Serializes a change for {@link #read}. */
  public static Bytes encode(StagedChange change) {
    var fields = new TreeMap<String, String>();
    change
        .values()
        .forEach(
            (key, value) -> fields.put((value.isPresent() ? PUT : DELETE) + key, value.orElse("")));
    fields.put(PERCENT, Integer.toString(change.audience().percent()));
    change.audience().labels().forEach((name, value) -> fields.put(LABEL + name, value));
    if (change.audience().maxRejections() < Integer.MAX_VALUE) {
      fields.put(MAX_REFUSALS, Integer.toString(change.audience().maxRejections()));
    }
    if (change.revision() > 0) {
      fields.put(SINCE, Long.toString(change.revision()));
    }
    if (!change.withdrawn().isEmpty()) {
      fields.put(WITHDRAWN, change.withdrawn());
    }
    return Bytes.utf8(PropertiesText.write(fields));
  }

  /** Withdraws the staged change if too many instances of {@code fleet} reject it. */
  static CompletionStage<Optional<StagedChange>> withdrawIfRejected(Bucket bucket, Fleet fleet) {
    return bucket
        .getAsync(KEY)
        .thenCompose(found -> {
          if (found.isEmpty()) {
            return CompletableFuture.completedFuture(Optional.empty());
          }
          var staged = read(found.get());
          var rejections = fleet.refusalsOf(staged);
          if (!staged.withdrawn().isEmpty()
              || rejections.size() <= staged.audience().maxRejections()) {
            return CompletableFuture.completedFuture(Optional.empty());
          }
          String why =
              "it was refused by "
                  + rejections.size()
                  + " of "
                  + fleet.instances().size()
                  + " instances, such as "
                  + rejections.get(0);
          return update(
                  bucket,
                  found.get(),
                  new StagedChange(staged.revision(), staged.audience(), staged.values(), why))
              .thenApply(Optional::of);
        });
  }

  /** Replaces the staged change if its entry is still {@code before}, and keeps its message. */
  public static CompletionStage<StagedChange> update(
      Bucket bucket, Entry before, StagedChange change) {
    Headers headers =
        MessageHeader.add(Headers.NONE, MessageHeader.in(before.headers()).orElse(""));
    return bucket
        .updateAsync(KEY, encode(change), before.revision(), WriteOptions.DEFAULT.headers(headers))
        .thenApply(revision -> change);
  }
}

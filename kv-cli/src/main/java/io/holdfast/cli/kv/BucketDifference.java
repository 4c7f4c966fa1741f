package io.holdfast.cli.kv;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.internal.text.DurationText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The differences between a bucket's current and requested settings. */
record BucketDifference(BucketConfig found, BucketConfig asked) {
  /** Describes each mismatch, such as {@code history is 1, not 5}. */
  List<String> sentences() {
    return sentences("%s is %s, not %s");
  }

  /** Describes each applied change, such as {@code history changed from 1 to 5}. */
  List<String> changes() {
    return sentences("%s changed from %s to %s");
  }

  private List<String> sentences(String form) {
    var sentences = new ArrayList<String>();
    add(sentences, form, "history", text(found.history()), text(asked.history()));
    add(sentences, form, "ttl", text(found.ttl()), text(asked.ttl()));
    add(sentences, form, "marker-ttl", text(found.limitMarkerTtl()), text(asked.limitMarkerTtl()));
    add(sentences, form, "max-value", text(found.maxValueBytes()), text(asked.maxValueBytes()));
    add(sentences, form, "max-bytes", text(found.maxBytes()), text(asked.maxBytes()));
    add(sentences, form, "description", quoted(found.description()), quoted(asked.description()));
    return sentences;
  }

  private static void add(
      List<String> sentences, String form, String setting, String is, String wanted) {
    if (!is.equals(wanted)) {
      sentences.add(form.formatted(setting, is, wanted));
    }
  }

  private static String quoted(String text) {
    return "'" + text + "'";
  }

  static String text(Duration duration) {
    return duration.isZero() ? "none" : DurationText.of(duration);
  }

  static String text(long limit) {
    return limit < 0 ? "none" : Long.toString(limit);
  }
}

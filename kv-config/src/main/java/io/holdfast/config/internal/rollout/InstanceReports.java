package io.holdfast.config.internal.rollout;

import io.holdfast.config.ConfigSnapshot;
import io.holdfast.config.ConfigValue;
import io.holdfast.config.ConfigValue.Rejection;
import io.holdfast.config.ConfigView;
import io.holdfast.config.Instance;
import io.holdfast.config.InstanceReport;
import io.holdfast.config.InvalidConfigException;
import io.holdfast.config.internal.text.PropertiesText;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Entry;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.Listing;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.internal.SettingsLayout;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Encodes an {@link InstanceReport} and opens the bucket that stores the reports. */
public final class InstanceReports {
  /** How long a report lives without being refreshed. */
  public static final Duration TTL = Duration.ofSeconds(90);

  private static final String REVISION = "revision";
  private static final String STATE = "state";
  private static final String STAGED = "staged";
  private static final String LABEL = "label.";
  private static final String REFUSED = "refused.";
  private static final String ACCEPTED = "accepted.";
  private static final String RESTART = "restart";
  private static final String FAILED = "failed";

  private InstanceReports() {}

  public static String bucketName(String bucket) {
    return SettingsLayout.reportsBucket(bucket);
  }

  /** Opens the bucket of instance reports, creating it if necessary. */
  public static CompletionStage<Bucket> openBucket(KeyValueStore store, String bucket) {
    return store.openOrCreateBucketAsync(
        BucketConfig.builder(bucketName(bucket))
            .description("what the instances say that follow " + bucket)
            .ttl(TTL)
            .build());
  }

  /** Reads the reports of a configuration bucket, sorted by instance name. */
  public static CompletionStage<List<InstanceReport>> readAll(KeyValueStore store, String bucket) {
    return store
        .bucketAsync(bucketName(bucket))
        .thenCompose(Bucket::entriesAsync)
        .thenApply(Listing::items)
        .exceptionallyCompose(InstanceReports::emptyIfNotFound)
        .thenApply(entries ->
            entries.stream()
                .map(InstanceReports::read)
                .sorted(Comparator.comparing(each -> each.instance().name()))
                .toList());
  }

  private static <T> CompletionStage<List<T>> emptyIfNotFound(Throwable failure) {
    return Waiting.causeOf(failure) instanceof NotFoundException
        ? CompletableFuture.completedFuture(List.of())
        : CompletableFuture.failedFuture(failure);
  }

  /** Builds the report for a view and its bound values. */
  public static InstanceReport of(
      Instance instance,
      ConfigView.State state,
      ConfigSnapshot shown,
      Collection<? extends ConfigValue<?>> values,
      Map<String, Rejection> others) {
    var refusals = new TreeMap<>(others);
    var accepted = new TreeMap<String, Long>();
    for (ConfigValue<?> value : values) {
      Rejection why = value.rejection().orElse(null);
      if (why != null) {
        refusals.put(value.key(), why);
        if (hasValidValue(value)) {
          accepted.merge(value.key(), value.revision(), Math::min);
        }
      }
    }
    return new InstanceReport(
        instance, shown.revision(), state, shown.staged(), refusals, accepted);
  }

  private static boolean hasValidValue(ConfigValue<?> value) {
    try {
      return value.get() != null;
    } catch (InvalidConfigException none) {
      return false;
    }
  }

  /**
   * Parses a report whose key is the instance's name.
   *
   * @throws InvalidArgumentException if the entry is malformed
   */
  public static InstanceReport read(Entry entry) {
    String source = "the report of instance '" + entry.key() + "'";
    var fields = PropertiesText.read(source, entry.value().utf8());
    try {
      var refusals = new TreeMap<String, Rejection>();
      PropertyGroups.under(REFUSED, fields)
          .forEach((name, text) -> refusals.put(name, rejection(text)));
      var accepted = new TreeMap<String, Long>();
      PropertyGroups.under(ACCEPTED, fields)
          .forEach((name, text) -> accepted.put(name, Long.parseLong(text)));
      return new InstanceReport(
          new Instance(entry.key(), PropertyGroups.under(LABEL, fields)),
          Long.parseLong(fields.getOrDefault(REVISION, "none")),
          ConfigView.State.valueOf(fields.getOrDefault(STATE, "none")),
          Long.parseLong(fields.getOrDefault(STAGED, "0")),
          refusals,
          accepted);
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

  /** Like {@link #read}, with what frameworks add to a report. */
  public static InstanceStatus status(Entry entry) {
    return new InstanceStatus(read(entry), list(entry, RESTART), list(entry, FAILED));
  }

  private static List<String> list(Entry report, String field) {
    String listed = PropertiesText.read(report.key(), report.value().utf8()).get(field);
    return listed == null ? List.of() : List.of(listed.split(",", -1));
  }

  /** Serializes a report for {@link #status}. */
  static String encode(InstanceReport report, List<String> needRestart, List<String> failedBeans) {
    var fields = new TreeMap<String, String>();
    if (!failedBeans.isEmpty()) {
      fields.put(FAILED, String.join(",", failedBeans));
    }
    if (!needRestart.isEmpty()) {
      fields.put(RESTART, String.join(",", needRestart));
    }
    fields.put(REVISION, Long.toString(report.revision()));
    fields.put(STATE, report.state().name());
    fields.put(STAGED, Long.toString(report.staged()));
    report.instance().labels().forEach((name, text) -> fields.put(LABEL + name, text));
    report
        .refusals()
        .forEach((name, why) -> fields.put(REFUSED + name, why.revision() + " " + why.reason()));
    report.accepted().forEach((name, revision) -> fields.put(ACCEPTED + name, revision.toString()));
    return PropertiesText.write(fields);
  }
}

package io.holdfast.console.internal.inspect;

import io.holdfast.config.InstanceReport;
import io.holdfast.config.StagedChange;
import io.holdfast.config.internal.rollout.InstanceReports;
import io.holdfast.config.internal.rollout.InstanceStatus;
import io.holdfast.config.internal.rollout.StagedChanges;
import io.holdfast.kv.Entry;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.NotFoundException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The instances and the staged change of a configuration bucket. Immutable.
 *
 * @param statuses the instances, by name
 * @param stagedAt when the staged change was last written
 * @param malformed the number of reports and staged changes that could not be parsed
 */
public record ConfigReport(
    List<InstanceStatus> statuses,
    @Nullable StagedChange staged,
    @Nullable Instant stagedAt,
    int malformed) {
  private static final String SUFFIX = InstanceReports.bucketName("");

  /** Returns the configuration bucket whose instances report to {@code bucket}, by its name. */
  public static Optional<String> configOf(String bucket) {
    return bucket.endsWith(SUFFIX) && !bucket.equals(SUFFIX)
        ? Optional.of(bucket.substring(0, bucket.length() - SUFFIX.length()))
        : Optional.empty();
  }

  /** Reads the reports and one key of the configuration, however large that is. */
  public static ConfigReport read(Buckets buckets, String bucket) throws InterruptedException {
    int malformed = 0;
    StagedChange staged = null;
    Instant stagedAt = null;
    for (Entry entry : buckets.entries(bucket, List.of(StagedChanges.KEY))) {
      try {
        staged = StagedChanges.read(entry);
        stagedAt = entry.created();
      } catch (InvalidArgumentException e) {
        malformed++;
      }
    }
    var statuses = new ArrayList<InstanceStatus>();
    for (Entry entry : reports(buckets, bucket)) {
      try {
        statuses.add(InstanceReports.status(entry));
      } catch (InvalidArgumentException e) {
        malformed++;
      }
    }
    statuses.sort(Comparator.comparing(InstanceStatus::name));
    return new ConfigReport(List.copyOf(statuses), staged, stagedAt, malformed);
  }

  public List<InstanceReport> instances() {
    return statuses.stream().map(InstanceStatus::report).toList();
  }

  public long count(Predicate<InstanceStatus> test) {
    return statuses.stream().filter(test).count();
  }

  private static List<Entry> reports(Buckets buckets, String bucket) throws InterruptedException {
    try {
      return buckets.entries(InstanceReports.bucketName(bucket), List.of(">"));
    } catch (NotFoundException noInstanceYet) {
      return List.of();
    }
  }
}

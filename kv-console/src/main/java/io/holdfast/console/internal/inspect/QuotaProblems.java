package io.holdfast.console.internal.inspect;

import io.holdfast.console.internal.inspect.Problem.Kind;
import io.holdfast.kv.BucketStatus;
import io.holdfast.kv.cluster.QuotaStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Finds a full store, and suggests a larger quota only if the heap can hold it. */
final class QuotaProblems {
  private static final double NEARLY_FULL = 0.8;

  /** A write that does not fit is refused, so a full store stays just below its quota. */
  private static final long FULL_MARGIN_BYTES = 64 << 10;

  private static final long MIB = 1 << 20;
  private static final int HEAP_PER_QUOTA = 4;
  private static final int MAX_BUCKETS_NAMED = 3;

  private static final String DELETE = "Delete keys and run 'holdfast kv compact BUCKET'";

  private QuotaProblems() {}

  static Optional<Problem> of(QuotaStatus status, List<BucketStatus> buckets) {
    long used = status.used();
    if (status.quota() < 0 || used <= NEARLY_FULL * status.quota()) {
      return Optional.empty();
    }
    long wantedMib = 2 * used / MIB + 1;
    long safeMib = Math.min(wantedMib, status.maxSafeQuota() / MIB);
    if (used <= NEARLY_FULL * safeMib * MIB) {
      return problem(status, DELETE + ", or raise the quota", "holdfast quota " + safeMib + "m");
    }
    String delete = DELETE + largest(buckets);
    String heap = HEAP_PER_QUOTA * wantedMib + " MiB";
    return problem(
        status,
        status.heap() == 0
            ? "%s, or raise the quota to %sm if every node has a heap of %s; see the heap"
                .formatted(delete, wantedMib, heap)
            : "%s, or restart the nodes with a heap of %s (the smallest has %s MiB)%s; see the usage"
                .formatted(
                    delete,
                    heap,
                    status.heap() / MIB,
                    status.isDefault() ? "" : " and run 'holdfast quota default'"),
        "holdfast quota");
  }

  private static String largest(List<BucketStatus> buckets) {
    return buckets.isEmpty()
        ? ""
        : buckets.stream()
            .sorted(Comparator.comparingLong(BucketStatus::bytes).reversed())
            .limit(MAX_BUCKETS_NAMED)
            .map(each -> "'%s' with %s KiB".formatted(each.config().name(), each.bytes() >> 10))
            .collect(Collectors.joining(", ", " (the largest buckets: ", ")"));
  }

  private static Optional<Problem> problem(QuotaStatus status, String remedy, String command) {
    long quota = status.quota();
    boolean full = quota - status.used() < Math.min(quota / 100, FULL_MARGIN_BYTES);
    return Optional.of(
        new Problem(
            full ? Kind.STORE_FULL : Kind.STORE_NEARLY_FULL,
            "",
            "",
            (full ? "Full: writes are refused. The store uses " : "Nearly full: the store uses ")
                + 100 * status.used() / Math.max(1, quota)
                + "% of its quota",
            remedy,
            command,
            Map.of("view", "cluster")));
  }
}

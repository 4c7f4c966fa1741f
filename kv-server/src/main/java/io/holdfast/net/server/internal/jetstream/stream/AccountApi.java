package io.holdfast.net.server.internal.jetstream.stream;

import io.holdfast.kv.internal.engine.table.BucketView;
import io.holdfast.kv.internal.engine.table.StateUsage;
import io.holdfast.net.server.internal.jetstream.consumer.ClusterConsumers;
import io.holdfast.net.server.internal.jetstream.wire.ApiCounts;
import io.holdfast.net.server.internal.jetstream.wire.ApiRequest;
import io.holdfast.net.server.internal.jetstream.wire.ApiService;
import io.holdfast.net.server.internal.jetstream.wire.StoreReads;
import io.holdfast.net.server.internal.jetstream.wire.StreamName;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Handles {@code $JS.API.INFO}, which reports usage and limits. Thread-safe. */
public final class AccountApi {
  private static final List<String> LIMITS =
      List.of(
          "max_memory",
          "max_storage",
          "max_streams",
          "max_consumers",
          "max_ack_pending",
          "memory_max_stream_bytes",
          "storage_max_stream_bytes");

  private final StoreReads reads;
  private final ClusterConsumers consumers;
  private final ApiCounts counts;

  public AccountApi(StoreReads reads, ClusterConsumers consumers, ApiCounts counts) {
    this.reads = reads;
    this.consumers = consumers;
    this.counts = counts;
  }

  public CompletionStage<Map<String, Object>> info(ApiRequest request) {
    return reads.afterBarrier(this::info);
  }

  private Map<String, Object> info() {
    List<String> buckets = reads.store().view().bucketNames();
    StateUsage usage = reads.store().view().usage();
    Map<String, Object> limits = new LinkedHashMap<>();
    LIMITS.forEach(name -> limits.put(name, -1));
    limits.put("max_storage", usage.quota());
    limits.put("max_bytes_required", false);
    Map<String, Object> json = new LinkedHashMap<>();
    // Memory buckets count as storage too, because all buckets share one quota.
    json.put("memory", 0);
    json.put("storage", usage.bytes());
    json.put("reserved_memory", 0);
    json.put("reserved_storage", reserved(buckets));
    json.put("streams", buckets.size());
    json.put("consumers", consumers.count());
    json.put("limits", limits);
    Map<String, Object> api = new LinkedHashMap<>();
    api.put("level", ApiService.API_LEVEL);
    api.put("total", counts.requests());
    api.put("errors", counts.errors());
    json.put("api", api);
    return json;
  }

  /** Returns the sum of all bucket size limits. */
  private long reserved(List<String> buckets) {
    long reserved = 0;
    for (String bucket : buckets) {
      BucketView view = reads.view(new StreamName(bucket));
      if (view != null && view.config().maxBytes() > 0) {
        long sum = reserved + view.config().maxBytes();
        reserved = sum < 0 ? Long.MAX_VALUE : sum;
      }
    }
    return reserved;
  }
}

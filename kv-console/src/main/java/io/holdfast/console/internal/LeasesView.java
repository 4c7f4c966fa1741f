package io.holdfast.console.internal;

import io.holdfast.kv.Bytes;
import io.holdfast.locks.internal.protocol.StoredLease;
import io.holdfast.net.internal.json.JsonBody;
import java.time.Instant;
import java.util.List;

/** The leases of one bucket, searchable by lease, owner and attached key. */
final class LeasesView {
  private static final int MAX_KEYS = 5;

  private LeasesView() {}

  static Bytes render(Query query) throws InterruptedException {
    List<StoredLease> leases =
        StoredLease.in(query.entries(List.of(">")).items()).stream()
            .filter(lease ->
                query.matches(lease.key())
                    || query.matches(lease.label())
                    || lease.keys().stream().anyMatch(query::matches))
            .toList();
    return JsonBody.of(body -> query.page(body, leases, LeasesView::lease));
  }

  private static void lease(JsonBody row, StoredLease lease) {
    row.text("key", lease.key())
        .text("owner", lease.label())
        .number("ttl", lease.ttl().toMillis())
        .number("remaining", lease.remaining(Instant.now()).toMillis())
        .number("keyCount", lease.keys().size())
        .texts("keys", lease.keys().stream().limit(MAX_KEYS).toList());
  }
}

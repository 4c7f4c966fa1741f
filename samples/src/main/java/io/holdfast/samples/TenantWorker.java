package io.holdfast.samples;

import io.holdfast.election.Partitions;
import io.holdfast.kv.Bytes;
import io.holdfast.locks.Hold;
import io.holdfast.locks.fencing.FencedBucket;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/** A process that counts for its share of the tenants until its standard input ends. */
public final class TenantWorker {
  static final String COUNTERS = "sample-counters";
  static final List<String> TENANTS = IntStream.range(0, 64).mapToObj(i -> "tenant-" + i).toList();

  private TenantWorker() {}

  /** Starts with the server URL and this process's name. */
  public static void main(String[] args) throws IOException, InterruptedException {
    try (var store = SampleServer.connect(args[0]);
        var partitions =
            Partitions.on(
                store, options -> options.owner(args[1]).leaseTtl(Duration.ofSeconds(5)))) {
      var counters = new FencedBucket(store.bucket(COUNTERS));
      partitions
          .of("sample-tenants", TENANTS)
          .repeat((tenant, hold) -> countOnce(counters, tenant, hold));
      System.in.readAllBytes();
    }
  }

  /** Does one batch. The store refuses the write if a later owner has already written. */
  private static boolean countOnce(FencedBucket counters, String tenant, Hold hold)
      throws InterruptedException {
    long[] count = {0};
    counters.update(
        tenant,
        hold.token(),
        stored -> {
          count[0] = stored.map(entry -> Long.parseLong(entry.value().utf8())).orElse(0L) + 1;
          return Bytes.utf8(Long.toString(count[0]));
        });
    System.out.println(tenant + " " + count[0]);
    return false; // There is nothing more to do, so the next call follows a pause.
  }
}

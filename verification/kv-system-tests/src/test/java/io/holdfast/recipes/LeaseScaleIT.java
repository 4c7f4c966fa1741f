package io.holdfast.recipes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.kv.Bytes;
import io.holdfast.locks.Group;
import io.holdfast.locks.Lease;
import io.holdfast.locks.Leases;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.support.ClusterProcesses;
import io.holdfast.testkit.Eventually;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Measures many leases and a large group on three node processes. */
@Tag("soak")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class LeaseScaleIT {
  private static final int LEASES = Integer.getInteger("holdfast.leases", 10_000);
  private static final int SECONDS = Integer.getInteger("holdfast.leases.seconds", 30);
  private static final int MEMBERS = 1000;
  private static final int CHANGES = 100;
  private static final int BATCH = 250;
  private static final Duration TTL = Duration.ofSeconds(10);
  private static final Duration LONG = Duration.ofSeconds(60);

  @TempDir Path directory;
  private final AtomicInteger lost = new AtomicInteger();
  private final AtomicInteger events = new AtomicInteger();

  @Test
  void shouldRenewManyLeasesAndReportEachChangeOfALargeGroupOnce() throws Exception {
    var meters = new SimpleMeterRegistry();
    try (var cluster = ClusterProcesses.start(directory)) {
      cluster.awaitReady();
      try (var store = RemoteStore.connect(RemoteOptions.to(cluster.server(1).url()).build());
          var leases = Leases.on(store, options -> options.meters(meters))) {
        inBatches(LEASES, i -> leases.grantAsync(TTL).thenCompose(lease -> keep(lease, i)));
        Group group = leases.group("scale");
        var members = inBatches(MEMBERS, i -> group.joinAsync(Bytes.utf8("member " + i)));
        group.observe(new EventCounter());
        Eventually.until(LONG, "the initial members", () -> events.get() == MEMBERS);

        var renewals = meters.get("holdfast.lease.renewal").tag("outcome", "confirmed").timer();
        long before = renewals.count();
        double beforeMillis = renewals.totalTime(TimeUnit.MILLISECONDS);
        TimeUnit.SECONDS.sleep(SECONDS);
        long renewed = renewals.count() - before;
        double meanMillis = (renewals.totalTime(TimeUnit.MILLISECONDS) - beforeMillis) / renewed;
        inBatches(CHANGES, i -> members.get(i).leaveAsync());
        Eventually.until(LONG, "the leaves", () -> events.get() >= MEMBERS + CHANGES);

        System.out.printf(
            "%d leases, %d lost; %d renewals/s, mean %.0f ms; %d events for %d changes%n",
            LEASES + MEMBERS,
            lost.get(),
            renewed / SECONDS,
            meanMillis,
            events.get() - MEMBERS,
            CHANGES);
        assertEquals(0, lost.get());
        assertEquals(MEMBERS + CHANGES, events.get());
        assertEquals(LEASES, store.bucket(Leases.BUCKET).keys("key.*").items().size());
      }
    }
  }

  private CompletableFuture<Long> keep(Lease lease, int number) {
    lease.keepAlive();
    lease.onLost(reason -> lost.incrementAndGet());
    return lease.putAsync("key." + number, Bytes.EMPTY);
  }

  private static <T> List<T> inBatches(int count, IntFunction<CompletableFuture<T>> call) {
    var results = new ArrayList<T>();
    for (int first = 0; first < count; first += BATCH) {
      var batch = IntStream.range(first, Math.min(count, first + BATCH)).mapToObj(call).toList();
      batch.forEach(each -> results.add(each.join()));
    }
    return results;
  }

  private final class EventCounter implements Group.Observer {
    @Override
    public void onJoin(Group.Member member) {
      events.incrementAndGet();
    }

    @Override
    public void onLeave(Group.Member member) {
      events.incrementAndGet();
    }
  }
}

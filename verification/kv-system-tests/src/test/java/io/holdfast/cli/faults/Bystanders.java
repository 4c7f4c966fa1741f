package io.holdfast.cli.faults;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * A {@link Bystander} with the URL of each node, and one with all three. Confined to the thread
 * that injects the faults.
 */
final class Bystanders implements AutoCloseable {
  private final List<Bystander> all = new ArrayList<>();
  private Duration leastSafeTime = Duration.ofDays(1);

  /** Starts {@code sets} of them, {@code apart} from each other so that renewals are spread out. */
  static Bystanders start(FaultCluster cluster, int sets, Duration apart)
      throws IOException, InterruptedException {
    var urls =
        new ArrayList<>(
            IntStream.rangeClosed(1, FaultCluster.NODES)
                .mapToObj(node -> "nats://" + cluster.net().advertised(node))
                .toList());
    urls.add(String.join(",", urls));
    var bystanders = new Bystanders();
    try {
      for (int i = 0; i < sets * urls.size(); i++) {
        bystanders.all.add(Bystander.start(urls.get(i % urls.size())));
        TimeUnit.NANOSECONDS.sleep(apart.toNanos());
      }
      return bystanders;
    } catch (IOException | InterruptedException | RuntimeException e) {
      bystanders.close();
      throw e;
    }
  }

  /** Has each of them write once. The future has the highest revision. */
  CompletableFuture<Long> write() {
    return all.stream()
        .map(Bystander::write)
        .reduce((one, other) -> one.thenCombine(other, Math::max))
        .orElseThrow();
  }

  boolean haveSeen(long revision) {
    return all.stream().allMatch(each -> each.hasSeen(revision));
  }

  /** Samples the leases for a while. */
  void observe(Duration time) throws InterruptedException {
    for (long end = System.nanoTime() + time.toNanos(); System.nanoTime() - end < 0; ) {
      for (Bystander each : all) {
        Duration left = each.safeFor();
        leastSafeTime = left.compareTo(leastSafeTime) < 0 ? left : leastSafeTime;
      }
      TimeUnit.MILLISECONDS.sleep(10); // between two samples
    }
  }

  /** Returns the least time that any lease had left while it was observed. */
  Duration leastSafeTime() {
    return leastSafeTime;
  }

  List<String> losses() {
    return all.stream()
        .filter(each -> !each.hasItsLeases())
        .map(each -> each + " lost a lease although a majority was reachable")
        .toList();
  }

  @Override
  public void close() {
    all.forEach(Bystander::close);
  }
}

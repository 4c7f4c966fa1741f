package io.holdfast.node.internal;

import io.holdfast.kv.cluster.ClusterControl;
import io.holdfast.kv.cluster.ClusterStatus;
import io.holdfast.kv.time.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the cluster status once a second, from the first subscription until the scheduler closes.
 * Listeners are called one at a time and must not block.
 */
public final class ClusterStatusPoller {
  private static final Logger log = LoggerFactory.getLogger(ClusterStatusPoller.class);
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private final ClusterControl cluster;
  private final Scheduler scheduler;
  private final List<Consumer<ClusterStatus>> listeners = new CopyOnWriteArrayList<>();

  public ClusterStatusPoller(ClusterControl cluster, Scheduler scheduler) {
    this.cluster = cluster;
    this.scheduler = scheduler;
  }

  /** Adds a listener. Call only from the thread that starts the node. */
  public void subscribe(Consumer<ClusterStatus> listener) {
    listeners.add(listener);
    if (listeners.size() == 1) {
      scheduler.execute(this::poll);
    }
  }

  private void poll() {
    var unused =
        CompletableFuture.completedFuture(cluster)
            .thenCompose(ClusterControl::status)
            .thenAccept(status -> listeners.forEach(listener -> listener.accept(status)))
            .whenComplete(
                (done, failure) -> {
                  if (failure != null) {
                    log.debug("Could not read the cluster status", failure);
                  }
                  scheduler.schedule(INTERVAL, this::poll);
                });
  }
}

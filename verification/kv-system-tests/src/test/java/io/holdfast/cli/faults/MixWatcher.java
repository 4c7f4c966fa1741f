package io.holdfast.cli.faults;

import io.holdfast.simulation.history.Watched.Event;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.KeyValue;
import io.nats.client.api.KeyValueEntry;
import io.nats.client.api.KeyValueOperation;
import io.nats.client.api.KeyValueWatchOption;
import io.nats.client.api.KeyValueWatcher;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A watch of everything by an unmodified jnats, at one node. Guarded by its monitor. */
final class MixWatcher implements KeyValueWatcher {
  /** How often jnats looks for missed heartbeats. The first check after a silence can miss it. */
  private static final long HEARTBEAT_CHECK_SECONDS = 15;

  private static final long MARGIN_SECONDS = 10;
  private static final long PATIENCE_NANOS =
      TimeUnit.SECONDS.toNanos(2 * HEARTBEAT_CHECK_SECONDS + MARGIN_SECONDS);

  private final String name;
  private final Connection connection;
  private final List<Event> told = new ArrayList<>();

  MixWatcher(String name, List<String> urls, String bucket)
      throws IOException, InterruptedException {
    this.name = name;
    this.connection = JnatsCalls.connect(urls);
    KeyValue kv = Insist.on("finding " + bucket, () -> JnatsCalls.bucket(connection, bucket));
    try {
      kv.watchAll(this, KeyValueWatchOption.INCLUDE_HISTORY);
    } catch (JetStreamApiException | IOException e) {
      connection.close(); // ends a watch that may still start
      throw new IOException(name + " could not begin: " + e.getMessage(), e);
    }
  }

  String name() {
    return name;
  }

  @Override
  public synchronized void watch(KeyValueEntry entry) {
    String value =
        entry.getOperation() == KeyValueOperation.PUT
            ? String.valueOf(entry.getValueAsString())
            : "";
    told.add(new Event(entry.getKey(), entry.getRevision(), value));
    notifyAll();
  }

  @Override
  public void endOfData() {}

  /** Returns whether it receives everything up to {@code revision} in time. */
  synchronized boolean awaitRevision(long revision) throws InterruptedException {
    long end = System.nanoTime() + PATIENCE_NANOS;
    while (last() < revision) {
      long left = (end - System.nanoTime()) / 1_000_000;
      if (left <= 0) {
        return false;
      }
      wait(left);
    }
    return true;
  }

  private long last() {
    return told.isEmpty() ? 0 : told.get(told.size() - 1).revision();
  }

  synchronized List<Event> told() {
    return List.copyOf(told);
  }

  @Override
  public synchronized String toString() {
    return told.size() + " events up to " + last();
  }

  void close() throws InterruptedException {
    connection.close();
  }
}

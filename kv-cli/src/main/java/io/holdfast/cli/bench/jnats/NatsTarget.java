package io.holdfast.cli.bench.jnats;

import io.holdfast.cli.bench.target.BenchClient;
import io.holdfast.cli.bench.target.BenchTarget;
import io.holdfast.cli.bench.target.Durability;
import io.holdfast.cli.bench.target.QueueClient;
import io.holdfast.cli.support.ProcessWorkspace;
import io.holdfast.kv.Capabilities;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.JetStreamApiException;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.StorageType;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A NATS-protocol server with temporary benchmark buckets. It uses Holdfast's locks on a Holdfast
 * server, and {@link HandWrittenLocks} otherwise.
 */
public final class NatsTarget implements BenchTarget {
  private static final String BUCKET = "holdfast-bench";
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration START_TIMEOUT = Duration.ofSeconds(30);

  private final String name;
  private final Durability durability;
  private final String url;
  private final List<Long> pids;
  private final @Nullable ProcessWorkspace place;
  private final List<Process> processes;
  private final boolean holdfast;
  private final String bucket;

  private NatsTarget(
      String name,
      Durability durability,
      String url,
      List<Long> pids,
      boolean holdfast,
      @Nullable ProcessWorkspace place,
      List<Process> processes)
      throws IOException, InterruptedException {
    this.name = name;
    this.durability = durability;
    this.url = url;
    this.pids = pids;
    this.holdfast = holdfast;
    this.place = place;
    this.processes = processes;
    // A fixed name survives restarts of our own server; a random one avoids clashes on others.
    this.bucket =
        processes.isEmpty() ? BUCKET + "-" + UUID.randomUUID().toString().substring(0, 8) : BUCKET;
    createBucket(holdfast ? 1 : Math.max(1, processes.size()));
  }

  /** Wraps a server or cluster that this process started. */
  public static NatsTarget started(
      String name,
      Durability durability,
      String url,
      ProcessWorkspace place,
      List<Process> processes)
      throws IOException, InterruptedException {
    boolean holdfast = capabilities(url).transactions();
    return new NatsTarget(
        name,
        durability,
        url,
        processes.stream().map(Process::pid).toList(),
        holdfast,
        place,
        processes);
  }

  /**
   * Wraps an external server.
   *
   * @throws io.holdfast.kv.UnavailableException if it is unreachable
   */
  public static NatsTarget at(String url, List<Long> pids)
      throws IOException, InterruptedException {
    Capabilities known = capabilities(url);
    Durability durability =
        switch (known.durability()) {
          case SYNCED -> Durability.FSYNC;
          case MEMORY, RELAXED -> Durability.NO_FSYNC;
          case UNKNOWN -> Durability.UNKNOWN;
        };
    boolean holdfast = known.transactions();
    return new NatsTarget(
        holdfast ? "holdfast" : "nats", durability, url, pids, holdfast, null, List.of());
  }

  private static Capabilities capabilities(String url) throws InterruptedException {
    try (KeyValueStore store = store(url)) {
      return store.capabilities();
    }
  }

  static KeyValueStore store(String url) throws InterruptedException {
    return RemoteStore.connect(options(url).build());
  }

  private static RemoteOptions.Builder options(String url) {
    return RemoteOptions.to(url.split(",")).connectTimeout(CONNECT_TIMEOUT);
  }

  /** Creates the bucket, retrying while a new cluster elects its leader. */
  private void createBucket(int replicas) throws IOException, InterruptedException {
    long end = System.nanoTime() + (processes.isEmpty() ? 0 : START_TIMEOUT.toNanos());
    Connection connection = Nats.connect(url);
    try {
      while (true) {
        try {
          connection
              .keyValueManagement()
              .create(
                  KeyValueConfiguration.builder()
                      .name(bucket)
                      .storageType(StorageType.File)
                      .maxHistoryPerKey(1)
                      .replicas(replicas)
                      .build());
          return;
        } catch (JetStreamApiException | IOException e) {
          if (System.nanoTime() > end) {
            throw new IOException(
                "cannot create bucket '" + bucket + "' at " + url + ": " + e.getMessage(), e);
          }
          TimeUnit.MILLISECONDS.sleep(50);
        }
      }
    } finally {
      connection.close();
    }
  }

  /** Returns the servers' URLs, separated by commas. */
  public String url() {
    return url;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public Durability durability() {
    return durability;
  }

  @Override
  public List<Long> pids() {
    return pids;
  }

  /** Returns the leader's URL in a cluster of our own, and otherwise the URLs as given. */
  private String clientUrl() throws IOException, InterruptedException {
    if (processes.size() <= 1) {
      return url;
    }
    List<String> urls = List.of(url.split(","));
    return holdfast ? LeaderFinder.ofHoldfast(urls) : LeaderFinder.ofNats(urls, bucket);
  }

  @Override
  public BenchClient connect() throws IOException, InterruptedException {
    String at = clientUrl();
    Connection connection =
        Nats.connect(
            new Options.Builder()
                .servers(at.split(","))
                .connectionTimeout(CONNECT_TIMEOUT)
                // The default listener prints every flow control message.
                .errorListener(new ErrorListener() {})
                .build());
    return new JnatsClient(
        connection,
        bucket,
        holdfast ? new HoldfastLocks(at, lockBucket()) : new HandWrittenLocks(connection, bucket));
  }

  @Override
  public boolean queues(QueueClient.Kind kind) {
    return holdfast;
  }

  @Override
  public QueueClient connectQueue(QueueClient.Kind kind) throws IOException, InterruptedException {
    return new HoldfastQueueClient(kind, options(clientUrl()), lockBucket());
  }

  @Override
  public boolean locksAsynchronously() {
    return holdfast;
  }

  private String lockBucket() {
    return bucket + "-locks";
  }

  @Override
  public void kill() throws InterruptedException {
    if (place == null) {
      BenchTarget.super.kill();
      return;
    }
    for (Process process : processes) {
      place.kill(process);
    }
  }

  @Override
  public void close() {
    if (place != null) {
      // The data is deleted with the temporary directory.
      processes.forEach(place::stop);
      return;
    }
    try (KeyValueStore store = store(url)) {
      store.deleteBucket(bucket);
      store.deleteBucket(lockBucket());
    } catch (HoldfastException e) {
      System.err.println(
          "holdfast: bucket '"
              + bucket
              + "' could not be deleted from "
              + url
              + ": "
              + e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}

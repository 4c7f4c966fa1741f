package io.holdfast.cli.bench;

import io.holdfast.cli.bench.jnats.NatsTarget;
import io.holdfast.cli.bench.machine.ProcessUsage;
import io.holdfast.cli.support.ProcessWorkspace;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.WatchListener;
import io.holdfast.kv.WatchOptions;
import io.holdfast.locks.Hold;
import io.holdfast.locks.Locks;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Measures server CPU per operation on three nodes, at two sizes of each dimension named in the
 * arguments: {@code connections}, {@code watchers}, {@code locks} or {@code keys}. The argument
 * {@code features} runs {@link FeatureBench}, with {@code -Dholdfast.keys} as its smaller size. See
 * docs/reference/performance.md.
 */
final class ScaleBench {
  private static final int OPERATIONS = 20_000;
  private static final int IN_FLIGHT = 64;
  private static final Bytes VALUE = Bytes.wrap(new byte[128]);
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private interface Step {
    CompletionStage<?> start(int number) throws Exception;
  }

  private final ProcessUsage servers;
  private final String[] urls;
  private final List<AutoCloseable> open = new ArrayList<>();

  private ScaleBench(NatsTarget target) {
    servers = new ProcessUsage(target.pids());
    urls = target.url().split(",", -1);
  }

  public static void main(String[] dimensions) throws Exception {
    for (String dimension : dimensions) {
      boolean features = dimension.equals("features");
      try (var place =
              ProcessWorkspace.in(Path.of(System.getProperty("java.io.tmpdir")), "holdfast-scale");
          var target =
              (NatsTarget) new HoldfastServer().start(place, place.directory(), features ? 1 : 3)) {
        if (features) {
          FeatureBench.run(place, target, Integer.getInteger("holdfast.keys", 900));
        } else {
          new ScaleBench(target).measure(dimension);
        }
      }
    }
  }

  private void measure(String dimension) throws Exception {
    try {
      KeyValueStore store = connect();
      Bucket bucket = store.createBucket(BucketConfig.of("scale"));
      Step put = number -> bucket.putAsync("key." + number, VALUE);
      switch (dimension) {
        case "keys" -> compare(dimension, 100_000, put, put);
        case "connections" -> compare(dimension, 500, this::subscribe, put);
        case "watchers" -> {
          var clients = new ArrayList<Bucket>();
          for (int i = 0; i < 20; i++) {
            clients.add(connect().bucket("scale"));
          }
          compare(
              dimension, 1_000, number -> watch(clients.get(number % clients.size()), number), put);
        }
        case "locks" -> {
          var clients = new ArrayList<Locks>();
          for (int i = 0; i < 20; i++) {
            clients.add(Locks.on(store, options -> options));
          }
          open.addAll(0, clients);
          compare(
              dimension,
              10_000,
              number ->
                  clients
                      .get(number % clients.size())
                      .mutex("held-" + number)
                      .acquireAsync(TIMEOUT),
              number ->
                  clients
                      .get(number % clients.size())
                      .mutex("free-" + number)
                      .acquireAsync(TIMEOUT)
                      .thenCompose(Hold::releaseAsync));
        }
        default -> throw new IllegalArgumentException("unknown dimension " + dimension);
      }
    } finally {
      for (AutoCloseable each : open) {
        each.close();
      }
    }
  }

  private KeyValueStore connect() throws InterruptedException {
    KeyValueStore store = RemoteStore.connect(RemoteOptions.to(urls).build());
    open.add(store);
    return store;
  }

  private CompletionStage<?> subscribe(int number) throws IOException {
    URI url = URI.create(urls[number % urls.length]);
    var socket = new Socket(InetAddress.getLoopbackAddress(), url.getPort());
    open.add(socket);
    socket
        .getOutputStream()
        .write(
            ("CONNECT {\"verbose\":false}\r\nSUB _INBOX.c" + number + ".* 1\r\n")
                .getBytes(StandardCharsets.US_ASCII));
    socket.setSoTimeout((int) TIMEOUT.toMillis());
    return CompletableFuture.completedStage(socket.getInputStream().read());
  }

  private CompletionStage<?> watch(Bucket bucket, int number) {
    var synced = new CompletableFuture<Long>();
    open.add(
        0,
        bucket.watch(
            WatchOptions.matching("key." + number),
            new WatchListener() {
              @Override
              public void onEntry(Entry entry) {}

              @Override
              public void onSynced(long revision) {
                synced.complete(revision);
              }
            }));
    return synced;
  }

  private void compare(String dimension, int small, Step add, Step operation) throws Exception {
    int existing = 0;
    for (int size : List.of(small, 10 * small)) {
      double adding = run(existing, size, 8 * IN_FLIGHT, add);
      existing = size;
      var random = new SplittableRandom(size);
      Step onAny = number -> operation.start(random.nextInt(size));
      run(0, OPERATIONS / 2, IN_FLIGHT, onAny);
      double cost = run(0, OPERATIONS, IN_FLIGHT, onAny);
      System.out.printf(
          Locale.ROOT,
          "%,d %s: %.0f us per operation, %.0f us to add one, %.0f MiB per node%n",
          size,
          dimension,
          cost,
          adding,
          servers.residentMiB().orElse(0) / urls.length);
    }
  }

  /** Returns the servers' CPU time per step, in microseconds. */
  private double run(int from, int to, int inFlight, Step step) throws Exception {
    Duration before = servers.cpu();
    var pending = new ArrayDeque<CompletableFuture<?>>();
    for (int number = from; number < to; number++) {
      if (pending.size() == inFlight) {
        pending.remove().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      }
      pending.add(step.start(number).toCompletableFuture());
    }
    for (CompletableFuture<?> each : pending) {
      each.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }
    return servers.cpu().minus(before).toNanos() / 1e3 / (to - from);
  }
}

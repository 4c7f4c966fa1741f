package io.holdfast.bench.peers;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.support.CloseableClient;
import io.etcd.jetcd.support.Observers;
import io.holdfast.cli.bench.target.QueueClient;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Queues at etcd's lock service, which offers only a mutex. A lease identifies its owner there, so
 * each waiter has its own and releases the lock by revoking it.
 */
final class EtcdQueueClient implements QueueClient {
  private static final long LEASE_SECONDS = 10;
  private static final long REQUEST_SECONDS = 30;

  private final Map<Long, CloseableClient> renewals = new ConcurrentHashMap<>();
  private final Set<Long> lost = ConcurrentHashMap.newKeySet();
  private final Client client;
  private volatile boolean closed;

  EtcdQueueClient(String... urls) {
    client = Client.builder().endpoints(urls).build();
  }

  @Override
  public AutoCloseable block(String name, Duration timeout) throws Exception {
    long lease = acquire(name).get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    return () -> release(lease).get(REQUEST_SECONDS, TimeUnit.SECONDS);
  }

  @Override
  public CompletableFuture<?> enqueue(String name, Duration timeout, Runnable granted) {
    return acquire(name)
        .thenCompose(lease -> {
          granted.run();
          return release(lease);
        });
  }

  private CompletableFuture<Long> acquire(String name) {
    return retrying(() -> client.getLeaseClient().grant(LEASE_SECONDS))
        .thenCompose(granted -> lock(name, granted.getID()));
  }

  private CompletableFuture<Long> lock(String name, long lease) {
    keepAlive(lease);
    return retrying(() -> client.getLockClient().lock(bytes(name), lease))
        .thenApply(held -> lease)
        // A failed call may have left its key, which would block the queue while the lease lives.
        .exceptionallyCompose(failure ->
            release(lease).thenCompose(revoked -> CompletableFuture.failedFuture(failure)));
  }

  /** Retries until closed while etcd sheds load, which jetcd does not do itself. */
  private <T> CompletableFuture<T> retrying(Supplier<CompletableFuture<T>> request) {
    return request
        .get()
        .exceptionallyComposeAsync(
            failure ->
                !closed && failure.toString().contains("too many requests")
                    ? retrying(request)
                    : CompletableFuture.failedFuture(failure),
            CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, Runnable::run));
  }

  private void keepAlive(long lease) {
    Runnable ended =
        () -> {
          if (renewals.containsKey(lease)) {
            lost.add(lease);
          }
        };
    var observer =
        Observers.<LeaseKeepAliveResponse>builder()
            .onError(failure -> ended.run())
            .onCompleted(ended)
            .build();
    renewals.put(lease, client.getLeaseClient().keepAlive(lease, observer));
  }

  private CompletableFuture<?> release(long lease) {
    Objects.requireNonNull(renewals.remove(lease)).close();
    return retrying(() -> client.getLeaseClient().revoke(lease));
  }

  @Override
  public boolean hasWaiters(String name, int count) throws Exception {
    var counting = GetOption.builder().isPrefix(true).withCountOnly(true).build();
    var keys = client.getKVClient().get(bytes(name + "/"), counting);
    return keys.get(REQUEST_SECONDS, TimeUnit.SECONDS).getCount() > count;
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, StandardCharsets.UTF_8);
  }

  @Override
  public long leasesLost() {
    return lost.size();
  }

  @Override
  public OptionalLong connectionsDropped() {
    return OptionalLong.empty();
  }

  @Override
  public void close() {
    closed = true;
    client.close();
  }
}

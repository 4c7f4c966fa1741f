package io.holdfast.cli.bench.peers;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.support.CloseableClient;
import io.etcd.jetcd.support.Observers;
import io.holdfast.cli.bench.internal.QueueClient;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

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
        .thenCompose(
            lease -> {
              granted.run();
              return release(lease);
            });
  }

  private CompletableFuture<Long> acquire(String name) {
    return client
        .getLeaseClient()
        .grant(LEASE_SECONDS)
        .thenCompose(
            granted -> {
              long lease = granted.getID();
              keepAlive(lease);
              return client.getLockClient().lock(bytes(name), lease).thenApply(held -> lease);
            });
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
    return client.getLeaseClient().revoke(lease);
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
    client.close();
  }
}

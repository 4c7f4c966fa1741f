package io.holdfast.cli.agent;

import io.holdfast.config.ConfigOptions;
import io.holdfast.config.ConfigView;
import io.holdfast.election.Elections;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.UnavailableException;
import io.holdfast.locks.Acquirable;
import io.holdfast.locks.Hold;
import io.holdfast.locks.Leases;
import io.holdfast.locks.LockStatus;
import io.holdfast.locks.Locks;
import io.holdfast.locks.LocksOptions;
import io.holdfast.locks.Mutex;
import io.holdfast.locks.internal.hold.ClosingClient;
import io.holdfast.locks.internal.protocol.GroupKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The Java clients behind the agent. Each owner and TTL has its own, so that the store shows the
 * caller's name, and frees its locks within its TTL even if the agent dies. Confined to the loop.
 */
final class Clients {
  private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(10);

  private record Identity(String bucket, String owner, Duration ttl) {}

  /** The arguments of an acquire. Two with one ID are the same request only if these are equal. */
  record Request(Kind kind, String name, String owner, Duration ttl, Bytes value, int permits) {}

  /**
   * A request in progress.
   *
   * @param result empty if the lock stayed busy; fails after {@code withdraw} unless a grant won
   * @param done returns the client, once the claim has been released
   */
  record Attempt(CompletableFuture<Optional<Claim>> result, Runnable withdraw, Runnable done) {}

  final KeyValueStore store;
  final Locks locks;

  /** An election is a mutex in another bucket. */
  final Locks elections;

  final Pool<String, GroupView> groups;
  final Pool<String, ConfigView> views;
  final LocksOptions defaults;

  private final Loop loop;
  private final Leases leases;
  private final Pool<Identity, Locks> lockClients;
  private final Pool<Identity, Leases> leaseClients;

  Clients(KeyValueStore store, LocksOptions options, Loop loop) {
    this.store = store;
    this.loop = loop;
    this.defaults = options;
    this.locks = openLocks(options);
    this.elections = openLocks(options.bucket(Elections.BUCKET));
    this.leases = Leases.on(store, options.bucket(Leases.BUCKET));
    this.groups =
        new Pool<>(
            loop,
            "watched groups",
            name -> new GroupView(leases.group(name), loop),
            GroupView::close);
    String identities = "different owners and TTLs";
    this.lockClients =
        new Pool<>(
            loop,
            identities,
            who -> openLocks(options(who)),
            client -> ignore(client.closeAsync()));
    this.leaseClients =
        new Pool<>(
            loop,
            identities,
            who -> Leases.on(store, options(who)),
            client -> ignore(client.closeAsync()));
    this.views =
        new Pool<>(
            loop,
            "buckets of settings",
            bucket -> ConfigView.on(store, bucket, ConfigOptions.on(options.scheduler())),
            view -> options.scheduler().execute(view::close));
  }

  /** A caller learns of a loss only when it renews, so no error may free its lock early. */
  private Locks openLocks(LocksOptions options) {
    Locks client = Locks.on(store, options);
    ((ClosingClient) client).expireAfterErrors();
    return client;
  }

  /** A client logs its own failure to close, and its lease then expires. */
  private static void ignore(CompletableFuture<Void> unusedClose) {}

  private LocksOptions options(Identity who) {
    return defaults.bucket(who.bucket).owner(who.owner).leaseTtl(who.ttl);
  }

  Attempt acquire(Request request, Duration wait) {
    if (request.kind == Kind.GROUP) {
      return using(leaseClients, Leases.BUCKET, request, client -> join(client, request));
    }
    String bucket = request.kind == Kind.ELECTION ? Elections.BUCKET : defaults.bucket();
    return using(
        lockClients,
        bucket,
        request,
        client -> {
          var call = lock(client, request, wait);
          return new Attempt(
              call.thenApply(hold -> hold.map(Claim.Lock::new)),
              () -> call.cancel(false),
              () -> {});
        });
  }

  private static <V> Attempt using(
      Pool<Identity, V> pool, String bucket, Request request, Function<V, Attempt> start) {
    var entry = pool.borrow(new Identity(bucket, request.owner, request.ttl));
    try {
      Attempt attempt = start.apply(entry.client);
      return new Attempt(attempt.result, attempt.withdraw, entry::giveBack);
    } catch (RuntimeException e) {
      entry.giveBack();
      throw e;
    }
  }

  private Attempt join(Leases client, Request request) {
    var call = client.group(request.name).joinAsync(request.value);
    String late =
        "cannot join group '" + request.name + "': the store did not answer in time; retry";
    var timer =
        loop.after(JOIN_TIMEOUT, () -> call.completeExceptionally(new UnavailableException(late)));
    return new Attempt(
        call.whenComplete((joined, error) -> timer.cancel())
            .thenApply(joined -> Optional.of(new Claim.Member(joined))),
        () -> call.cancel(false),
        () -> {});
  }

  /** Requests any kind of lock. A wait of zero tries once. */
  static CompletableFuture<? extends Optional<? extends Hold>> lock(
      Locks client, Request request, Duration wait) {
    if (request.kind == Kind.LOCK || request.kind == Kind.ELECTION) {
      Mutex mutex = client.mutex(request.name).withValue(request.value);
      return wait.isZero() ? mutex.tryAcquireAsync() : mutex.tryAcquireAsync(wait);
    }
    Acquirable shared = shared(client, request.kind, request.name, request.permits);
    return wait.isZero() ? shared.tryAcquireAsync() : shared.tryAcquireAsync(wait);
  }

  private static Acquirable shared(Locks client, Kind kind, String name, int permits) {
    return switch (kind) {
      case SEMAPHORE -> client.semaphore(name, permits);
      case READ_LOCK -> client.readWriteLock(name).readLock();
      default -> client.readWriteLock(name).writeLock();
    };
  }

  /** Ends the grant of a receipt, and no later one. Completes with whether it was still held. */
  CompletableFuture<Boolean> release(Receipt receipt) {
    String name = receipt.name();
    if (receipt.kind() == Kind.GROUP) {
      return GroupKeys.of(name).evict(store, receipt.claim()).toCompletableFuture();
    }
    if (receipt.kind() == Kind.LOCK || receipt.kind() == Kind.ELECTION) {
      Locks client = receipt.kind() == Kind.LOCK ? locks : elections;
      return client
          .holderAsync(name)
          .thenCompose(
              found -> evict(found.stream(), receipt, holder -> client.evictAsync(name, holder)));
    }
    Acquirable shared = shared(locks, receipt.kind(), name, receipt.permits());
    return shared
        .statusAsync()
        .thenCompose(status -> evict(status.holders().stream(), receipt, shared::evictAsync));
  }

  private static CompletableFuture<Boolean> evict(
      Stream<LockStatus.Holder> holders,
      Receipt receipt,
      Function<LockStatus.Holder, CompletableFuture<Boolean>> eviction) {
    return holders
        .filter(holder -> holder.token().toString().equals(receipt.claim()))
        .findFirst()
        .map(eviction)
        .orElseGet(() -> CompletableFuture.completedFuture(false));
  }

  /**
   * Closes the clients, once the loop has stopped. One that still has a hold stays open, because
   * its caller may be working: its lease expires after the process has ended.
   */
  void close() {
    var locking = new ArrayList<>(lockClients.removeUnused());
    locking.addAll(List.of(locks, elections));
    groups.removeUnused().forEach(GroupView::close);
    var leasing = new ArrayList<>(leaseClients.removeUnused());
    leasing.add(leases);
    var closed = new ArrayList<CompletableFuture<Void>>();
    locking.forEach(client -> closed.add(client.closeAsync()));
    leasing.forEach(client -> closed.add(client.closeAsync()));
    views.removeUnused().forEach(ConfigView::close);
    CompletableFuture.allOf(closed.toArray(CompletableFuture<?>[]::new))
        .completeOnTimeout(null, defaults.closeTimeout().toNanos(), TimeUnit.NANOSECONDS)
        .exceptionally(logged -> null)
        .join();
  }
}

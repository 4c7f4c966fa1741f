package io.holdfast.locks.internal.lease;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.LeaseGoneException;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.LockLayout.Purpose;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.time.Backoff;
import io.holdfast.locks.Group;
import io.holdfast.locks.LossReason;
import io.holdfast.locks.internal.protocol.GroupKeys;
import io.holdfast.locks.internal.protocol.LeasedKey;
import io.holdfast.locks.internal.protocol.PlainRecord;
import io.holdfast.locks.internal.protocol.Requester;
import io.holdfast.locks.internal.session.Session;
import io.holdfast.locks.internal.session.SessionLease;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one member in its group. Mutable state is confined to the session's mailbox.
 *
 * <p>The member's key is owned by a lease of its own, so a delayed write cannot bring back a member
 * that has left. After a loss the key moves to a new lease before the old one is deleted, so that
 * observers see no change if the store still had it. On plain NATS the key itself is the lease.
 */
final class GroupMember implements Group.Membership, LeaseClient.Activity {
  private static final Log log = Log.of(GroupMember.class);

  /** Bounds the memory while leases are lost faster than the member can rejoin. */
  private static final int MAX_FORMER_LEASES = 4;

  private final LeaseClient client;
  private final Session session;
  private final GroupKeys keys;
  private final String key;
  private final CompletableFuture<Group.Membership> result;
  private volatile Group.Member member;
  private Backoff backoff;

  /** The member as the store last confirmed it. */
  private Group.Member stored;

  /** The callers who wait until the member's value is stored. */
  @SuppressWarnings("UndefinedEquals") // By identity.
  private final Set<CompletableFuture<Void>> updates = new LinkedHashSet<>(0);

  /** The lease with which the key is being written, so that values arrive in order. */
  private @Nullable SessionLease registering;

  /** The lease that exists and may own the key. */
  private @Nullable SessionLease ready;

  /** The lease that is known to own the key. */
  private @Nullable SessionLease registered;

  private int keyChecks;

  /** The latest lease that may own the member's key. */
  private @Nullable SessionLease current;

  /** Earlier leases that may own the key, oldest first. */
  private final Deque<SessionLease> former = new ArrayDeque<>(0);

  private boolean joinedBefore;
  private boolean stopped;

  GroupMember(LeaseClient client, GroupKeys keys, String id, Bytes value) {
    this.client = client;
    this.session = client.session;
    this.keys = keys;
    this.key = keys.key(id);
    this.member = new Group.Member(id, session.options.owner(), Objects.requireNonNull(value));
    this.stored = member;
    this.result = session.futures.track(new CompletableFuture<>());
    this.backoff = session.backoff();
  }

  CompletableFuture<Group.Membership> join() {
    var visible = session.context.around(result);
    session.post(() -> {
      if (!client.start(this)) {
        stop();
      }
    });
    var _ =
        visible.whenComplete((joined, error) -> {
          if (error != null) {
            session.post(() -> client.stop(this));
          }
        });
    return visible;
  }

  @Override
  public void start() {
    if (stopped) {
      return;
    }
    boolean plain = session.isPlain();
    LeasedKey record =
        plain
            ? new PlainRecord(
                key,
                session.newId(),
                member.value(),
                session.options,
                Requester.ANONYMOUS,
                session.marksExpiry())
            : client.newRecord(session.options.leaseTtl(), Purpose.MEMBER);
    SessionLease lease = session.createLease(record);
    current = lease;
    lease.whenReady(
        () -> {
          lease.add(reason -> lost(lease, record, reason));
          if (plain) {
            joined();
          } else {
            lease.keepAfterLoss();
            ready = lease;
            register(lease);
          }
        },
        retried -> {},
        error -> {
          // A store that connects in the background may only now have turned out to be plain NATS.
          if (joinedBefore || plain != session.isPlain()) {
            retry(lease, this::start, error);
          } else {
            client.fail(result, error);
          }
        });
  }

  /** A first join fails instead, like any other call. */
  @Override
  public void restart() {
    if (!joinedBefore) {
      return;
    }
    if (session.isPlain()) {
      start();
    } else {
      replace(Objects.requireNonNull(current));
    }
  }

  private void register(SessionLease lease) {
    if (lease.validity().ended() != null || lease == registering) {
      return;
    }
    Group.Member sent = member;
    var waiting = List.copyOf(updates);
    var options = GroupKeys.options(lease.ref(), sent.owner());
    registering = lease;
    session.request(
        bucket -> bucket.putAsync(key, sent.value(), options),
        revision -> {
          replied(lease);
          stored = sent;
          finish(waiting, null);
          if (lease.validity().ended() == null) {
            if (lease != registered) {
              registered = lease;
              joined();
            }
            deleteFormerLeases(lease);
            registerUpdates(lease);
          }
        },
        error -> {
          replied(lease);
          if (error instanceof LeaseGoneException) {
            lease.verify();
          } else if (!Session.isRetryable(error) && !sent.equals(stored)) {
            finish(waiting, error);
            member = updates.isEmpty() ? stored : member;
            retry(lease, () -> register(lease), error);
          } else if (joinedBefore || Session.isRetryable(error)) {
            retry(lease, () -> register(lease), error);
          } else {
            client.fail(result, error);
          }
        });
  }

  private void replied(SessionLease lease) {
    if (registering == lease) {
      registering = null;
    }
  }

  private void registerUpdates(SessionLease lease) {
    if (!updates.isEmpty() || !member.equals(stored)) {
      register(lease);
    }
  }

  @Override
  public CompletableFuture<Void> updateValueAsync(Bytes value) {
    session.requireTransactions("changing member values");
    var changed = new Group.Member(member.id(), member.owner(), Objects.requireNonNull(value));
    var updated = session.futures.track(new CompletableFuture<Void>());
    session.post(() -> update(changed, updated));
    return session.context.around(updated);
  }

  private void update(Group.Member changed, CompletableFuture<Void> updated) {
    if (stopped) {
      client.fail(updated, leftError());
      return;
    }
    member = changed;
    updates.add(updated);
    var timeout = session.after(session.options.leaseTtl(), () -> timedOut(updated));
    var _ = updated.whenComplete((done, error) -> timeout.cancel());
    if (ready != null) {
      register(ready);
    }
  }

  private void timedOut(CompletableFuture<Void> updated) {
    finish(
        List.of(updated),
        new IndeterminateException(
            "the store has not confirmed the new value in group '%s'; the update continues"
                .formatted(keys.name())));
  }

  private UnavailableException leftError() {
    return new UnavailableException(
        "cannot update a member that has left group '%s'; join again".formatted(keys.name()));
  }

  @SuppressWarnings("CollectionUndefinedEquality") // The futures are compared by identity.
  private void finish(List<CompletableFuture<Void>> waiting, @Nullable Throwable error) {
    waiting.stream().filter(updates::remove).forEach(updated -> client.finish(updated, error));
  }

  /** Checks the key afterwards, because a delayed write may have attached it to one of them. */
  private void deleteFormerLeases(SessionLease lease) {
    if (former.isEmpty()) {
      scheduleKeyCheck(lease);
    } else {
      var _ = closeAll(former).thenRun(() -> checkKey(lease));
      former.clear();
    }
  }

  private static CompletableFuture<Void> closeAll(Collection<SessionLease> leases) {
    return CompletableFuture.allOf(
        leases.stream().map(SessionLease::close).toArray(CompletableFuture<?>[]::new));
  }

  /** Renewals do not touch the member's key, so they would not notice that it was deleted. */
  private void scheduleKeyCheck(SessionLease lease) {
    int number = ++keyChecks;
    session.afterUnlessClosed(
        session.options.leaseTtl(),
        () -> {
          if (number == keyChecks) {
            checkKey(lease);
          }
        });
  }

  private void checkKey(SessionLease lease) {
    if (lease.validity().ended() == null) {
      session.request(
          bucket -> bucket.getAsync(key),
          found -> {
            if (found.isEmpty()) {
              registered = null;
              register(lease);
            } else if (isOutdated(found.get(), lease)) {
              register(lease);
            } else {
              scheduleKeyCheck(lease);
            }
          },
          error -> scheduleKeyCheck(lease));
    }
  }

  /** A delayed write can bring back an old value. Another process with this ID keeps the key. */
  private boolean isOutdated(Entry entry, SessionLease lease) {
    return entry.owner().filter(lease.ref()::equals).isPresent()
        && !entry.value().equals(member.value());
  }

  private void joined() {
    backoff = session.backoff();
    if (joinedBefore) {
      log.info("Member {} has rejoined group '{}'", member.id(), keys.name());
      session.events.rejoined();
    } else {
      joinedBefore = true;
      session.runOutside(() -> result.complete(this));
    }
  }

  private void lost(SessionLease lease, LeasedKey record, LossReason reason) {
    if (stopped || lease != current) {
      return;
    }
    if (!joinedBefore) {
      client.fail(
          result,
          new UnavailableException(
              "cannot join group '%s': %s; try again".formatted(keys.name(), reason.describe())));
      return;
    }
    log.warn(
        "Member {} of group '{}' will rejoin: {}", member.id(), keys.name(), reason.describe());
    if (record instanceof PlainRecord) {
      var _ = lease.close().thenRun(() -> rejoinOnceDeleted(lease, record));
    } else {
      replace(lease);
    }
  }

  private void replace(SessionLease lease) {
    if (!former.contains(lease)) {
      former.add(lease);
    }
    if (former.size() > MAX_FORMER_LEASES) {
      var _ = former.remove().close();
    }
    start();
  }

  private void rejoinOnceDeleted(SessionLease old, LeasedKey record) {
    if (old.deleteFailure() == null) {
      rejoin(old);
      return;
    }
    session.request(
        bucket -> record.end(bucket, old.ref(), old.ref().revision()),
        wasAlive -> rejoin(old),
        error -> {
          if (error instanceof NotFoundException) {
            rejoin(old);
          } else {
            retry(old, () -> rejoinOnceDeleted(old, record), error);
          }
        });
  }

  private void rejoin(SessionLease old) {
    if (old == current) {
      start();
    }
  }

  /** Retries a step, unless its lease has been replaced by then. */
  private void retry(SessionLease lease, Runnable step, Throwable error) {
    if (!stopped) {
      log.at(
          Session.isRetryable(error) ? org.slf4j.event.Level.DEBUG : org.slf4j.event.Level.WARN,
          "Cannot join group '{}', retrying: {}",
          keys.name(),
          error.getMessage());
      session.afterUnlessClosed(
          backoff.next(),
          () -> {
            if (lease == current) {
              step.run();
            }
          });
    }
  }

  @Override
  public void stop() {
    stopped = true;
    finish(List.copyOf(updates), leftError());
    if (!joinedBefore) {
      client.fail(result, LeaseClient.closedError());
    }
    var _ = closeAll(leases());
  }

  private List<SessionLease> leases() {
    return Stream.concat(former.stream(), Stream.ofNullable(current)).toList();
  }

  @Override
  public Group.Member member() {
    return member;
  }

  @Override
  public CompletableFuture<Void> leaveAsync() {
    var left = client.newRevocation();
    session.post(() -> {
      client.stop(this);
      var _ = closeAll(leases()).thenRun(() -> client.finish(left, deleteFailure()));
    });
    return session.context.around(left);
  }

  private @Nullable Throwable deleteFailure() {
    return leases().stream()
        .map(SessionLease::deleteFailure)
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  @Override
  public void close() {
    client.awaitRevocation(this::leaveAsync);
  }
}

package io.holdfast.locks.internal.lease;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.LeaseGoneException;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.time.Backoff;
import io.holdfast.locks.Group;
import io.holdfast.locks.LossReason;
import io.holdfast.locks.internal.protocol.GroupKeys;
import io.holdfast.locks.internal.protocol.LeasedKey;
import io.holdfast.locks.internal.protocol.PlainRecord;
import io.holdfast.locks.internal.session.Session;
import io.holdfast.locks.internal.session.SessionLease;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one member in its group. Mutable state is confined to the session's mailbox.
 *
 * <p>The member's key is owned by a lease of its own, so a delayed write cannot bring back a member
 * that has left. On plain NATS the key itself is the lease.
 */
final class GroupMember implements Group.Membership, LeaseClient.Activity {
  private static final Logger log = LoggerFactory.getLogger(GroupMember.class);

  private final LeaseClient client;
  private final Session session;
  private final GroupKeys keys;
  private final Group.Member member;
  private final CompletableFuture<Group.Membership> result;
  private Backoff backoff;

  /** The latest lease that may own the member's key. */
  private @Nullable SessionLease current;

  private boolean joinedBefore;
  private boolean stopped;

  GroupMember(LeaseClient client, GroupKeys keys, Bytes value) {
    this.client = client;
    this.session = client.session;
    this.keys = keys;
    this.member =
        new Group.Member(session.newId(), session.options.owner(), Objects.requireNonNull(value));
    this.result = new CompletableFuture<>();
    this.backoff = session.backoff();
  }

  CompletableFuture<Group.Membership> join() {
    var visible = session.context.around(result);
    session.post(
        () -> {
          if (!client.start(this)) {
            stop();
          }
        });
    var unused =
        visible.whenComplete(
            (joined, error) -> {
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
                key(), session.newId(), member.value(), session.options, session.marksExpiry())
            : client.newRecord(session.options.leaseTtl());
    SessionLease lease = session.lease(record);
    current = lease;
    lease.whenReady(
        () -> {
          lease.add(reason -> lost(lease, record, reason));
          if (plain) {
            joined();
          } else {
            register(lease);
          }
        },
        retried -> {},
        error -> {
          // A store that connects in the background may only now have turned out to be plain NATS.
          if (joinedBefore || plain != session.isPlain()) {
            retry(this::start, error);
          } else {
            client.fail(result, error);
          }
        });
  }

  private String key() {
    return keys.key(member.id());
  }

  private void register(SessionLease lease) {
    if (lease.term().ended() != null) {
      return;
    }
    var options = GroupKeys.options(lease.ref(), member.owner());
    session.request(
        bucket -> bucket.putAsync(key(), member.value(), options),
        revision -> {
          if (lease.term().ended() == null) {
            joined();
            scheduleKeyCheck(lease);
          }
        },
        error -> {
          if (error instanceof LeaseGoneException) {
            lease.verify();
          } else if (joinedBefore || Session.isRetryable(error)) {
            retry(() -> register(lease), error);
          } else {
            client.fail(result, error);
          }
        });
  }

  /** Renewals do not touch the member's key, so they would not notice that it was deleted. */
  private void scheduleKeyCheck(SessionLease lease) {
    session.afterUnlessClosed(session.options.leaseTtl(), () -> checkKey(lease));
  }

  private void checkKey(SessionLease lease) {
    if (lease.term().ended() == null) {
      session.request(
          bucket -> bucket.getAsync(key()),
          found -> {
            if (found.isPresent()) {
              scheduleKeyCheck(lease);
            } else {
              register(lease);
            }
          },
          error -> scheduleKeyCheck(lease));
    }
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
    if (stopped) {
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
    // Ends the old lease first. A delayed write could otherwise attach the key to it again.
    var unused = lease.close().thenRun(() -> rejoinOnceDeleted(lease, record));
  }

  private void rejoinOnceDeleted(SessionLease old, LeasedKey record) {
    if (old.deleteFailure() == null) {
      start();
      return;
    }
    session.request(
        bucket -> record.end(bucket, old.ref(), old.ref().revision()),
        wasAlive -> start(),
        error -> {
          if (error instanceof NotFoundException) {
            start();
          } else {
            retry(() -> rejoinOnceDeleted(old, record), error);
          }
        });
  }

  private void retry(Runnable step, Throwable error) {
    if (!stopped) {
      log.atLevel(
              Session.isRetryable(error) ? org.slf4j.event.Level.DEBUG : org.slf4j.event.Level.WARN)
          .log("Cannot join group '{}', retrying: {}", keys.name(), error.getMessage());
      session.afterUnlessClosed(backoff.next(), step);
    }
  }

  @Override
  public void stop() {
    stopped = true;
    if (!joinedBefore) {
      client.fail(result, LeaseClient.closedError());
    }
    if (current != null) {
      var unused = current.close();
    }
  }

  @Override
  public Group.Member member() {
    return member;
  }

  @Override
  public CompletableFuture<Void> leaveAsync() {
    var left = client.newRevocation();
    session.post(
        () -> {
          client.stop(this);
          SessionLease last = Objects.requireNonNull(current);
          var unused = last.close().thenRun(() -> client.finish(left, last.deleteFailure()));
        });
    return session.context.around(left);
  }

  @Override
  public void close() {
    client.awaitRevocation(this::leaveAsync);
  }
}

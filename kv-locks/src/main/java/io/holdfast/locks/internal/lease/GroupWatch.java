package io.holdfast.locks.internal.lease;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.Entry;
import io.holdfast.kv.LeaseRef;
import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.internal.ReopeningWatch;
import io.holdfast.kv.internal.Retry;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.thread.Mailbox;
import io.holdfast.kv.internal.time.ListenerCall;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.locks.Group;
import io.holdfast.locks.Group.Member;
import io.holdfast.locks.LossReason;
import io.holdfast.locks.Observation;
import io.holdfast.locks.internal.protocol.ExpiryObserver;
import io.holdfast.locks.internal.protocol.GroupKeys;
import io.holdfast.locks.internal.protocol.LeaseRecord;
import io.holdfast.locks.internal.session.Session;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * Reports the changes of a group to an observer, and reopens the watch when it fails. All state but
 * {@code closed} and {@code batch} is confined to the session's mailbox.
 */
final class GroupWatch implements Observation, LeaseClient.Activity, ReopeningWatch.Listener {
  private static final Log log = Log.of(GroupWatch.class);
  private static final int POLLS_PER_TTL = 5;

  /** Members need one TTL to notice a loss, and after a restore the lock delay takes another. */
  private static final int TTLS_TO_RETURN = 2;

  private record Change(@Nullable Member before, @Nullable Member after) {}

  private final LeaseClient client;
  private final Session session;
  private final GroupKeys keys;
  private final Group.Observer observer;
  private final ListenerCall calls;
  private final Map<String, Member> members = new LinkedHashMap<>();

  /** The lease of each member, if the observer wants to know how it ends. */
  private final Map<String, LeaseRef> leases = new HashMap<>();

  /** The net undelivered change of each member, so a slow observer needs bounded memory. */
  private final Map<String, Change> pending = new LinkedHashMap<>();

  /** The calls that the observer is receiving. Its mailbox removes them. */
  private final Queue<Runnable> batch = new ConcurrentLinkedQueue<>();

  private final Mailbox callbacks;

  /** The initial entries of a watch, until they are complete. */
  private @Nullable Map<String, Entry> initial;

  /** Members that the store has lost, and that are not reported yet because they may return. */
  private final Set<String> missing = new LinkedHashSet<>();

  private Scheduler.Cancellation missingTimer = () -> {};

  /** The bucket's incarnation in the latest entry. */
  private long incarnation;

  /** Whether the store has shown, since the last gap, that it still has its data. */
  private boolean intact;

  private final ReopeningWatch watch;
  private final Retry polls;
  private int starts;
  private boolean delivering;
  private boolean synced;
  private volatile boolean closed;

  GroupWatch(LeaseClient client, GroupKeys keys, Group.Observer observer) {
    this.client = client;
    this.session = client.session;
    this.keys = keys;
    this.observer = observer;
    this.calls = new ListenerCall("group '" + keys.name() + "'", session.clock);
    this.callbacks = new Mailbox(session.scheduler, session::failed);
    String problem = "Cannot observe group '" + keys.name() + "'";
    this.watch = session.watch(problem, WatchOptions.matching(keys.filter()), this);
    this.polls = session.retry(problem);
  }

  Observation open() {
    session.post(() -> {
      if (!client.start(this)) {
        log.warn("Cannot observe group '{}': the lease client is closed", keys.name());
      }
    });
    return this;
  }

  @Override
  public void start() {
    if (closed) {
      return;
    }
    if (session.isPlain()) {
      poll();
    } else {
      watch.start();
    }
  }

  @Override
  public void onStart(Bucket bucket) {
    initial = new LinkedHashMap<>();
    leases.clear();
    intact = false;
  }

  /** A watch on plain NATS would deliver every renewal, and no expiry before version 2.11. */
  private void poll() {
    session.request(
        bucket -> bucket.entriesAsync(keys.filter()),
        found -> {
          var listed = new LinkedHashMap<String, Member>();
          keys.members(found.items()).forEach(member -> listed.put(member.id(), member));
          // On plain NATS, keys expire during an outage too.
          replaceWith(listed, polls.isFailing());
          polls.succeeded();
          startAfter(session.options.leaseTtl().dividedBy(POLLS_PER_TTL));
        },
        error -> {
          if (!closed) {
            startAfter(polls.failed(error));
          }
        });
  }

  @Override
  public void onEntry(Entry entry) {
    Member member = keys.member(entry);
    intact |= entry.token().incarnation() == incarnation;
    if (observer instanceof ExpiryObserver interested) {
      trackLease(member.id(), entry, interested);
    }
    if (initial == null) {
      incarnation = entry.token().incarnation();
      update(member.id(), entry.isMarker() ? null : member);
      deliver();
    } else if (entry.isMarker()) {
      initial.remove(member.id());
    } else {
      initial.put(member.id(), entry);
    }
  }

  /**
   * The marker of a member's key is the same for both ends of a lease, unlike that of the lease.
   */
  private void trackLease(String id, Entry entry, ExpiryObserver interested) {
    LeaseRef lease = leases.remove(id);
    Member last = members.get(id);
    if (!entry.isMarker()) {
      entry.owner().ifPresent(owner -> leases.put(id, owner));
    } else if (lease != null && last != null && initial == null) {
      session.request(
          bucket -> bucket.historyAsync(lease.key()),
          history -> {
            if (LeaseRecord.reasonIn(history.items()) instanceof LossReason.Expired) {
              callbacks.execute(() -> calls.tell("an expiry", () -> interested.onExpired(last)));
            }
          },
          unknown -> {});
    }
  }

  @Override
  public void onSynced(long revision) {
    if (session.isPlain()) {
      // The store was still connecting when the watch was opened.
      watch.stop();
      startAfter(Duration.ZERO);
    } else if (initial != null) {
      var listed = new LinkedHashMap<String, Member>();
      for (Entry entry : initial.values()) {
        incarnation = entry.token().incarnation();
        Member member = keys.member(entry);
        listed.put(member.id(), member);
      }
      replaceWith(listed, !intact);
      initial = null;
    }
  }

  /** Schedules the next start in place of any earlier one. */
  private void startAfter(Duration delay) {
    int number = ++starts;
    session.afterUnlessClosed(
        delay,
        () -> {
          if (number == starts) {
            start();
          }
        });
  }

  @Override
  public void restart() {
    startAfter(Duration.ZERO);
    if (!missing.isEmpty()) {
      awaitMissing();
    }
    dispatch();
  }

  /**
   * Applies a listing.
   *
   * @param lossy whether the store may have lost members that are still running
   */
  private void replaceWith(Map<String, Member> current, boolean lossy) {
    var absent = members.keySet().stream().filter(id -> !current.containsKey(id)).toList();
    if (lossy && !absent.isEmpty()) {
      missing.addAll(absent);
      awaitMissing();
    }
    absent.stream().filter(id -> !missing.contains(id)).forEach(id -> update(id, null));
    current.forEach(this::update);
    if (synced) {
      deliver();
    } else {
      enqueuePending();
      batch.add(() -> calls.tell("the end of the initial members", observer::onSynced));
      synced = true;
      dispatch();
    }
  }

  private void awaitMissing() {
    missingTimer.cancel();
    missingTimer =
        session.after(session.options.leaseTtl().multipliedBy(TTLS_TO_RETURN), this::reportMissing);
  }

  private void reportMissing() {
    List.copyOf(missing).forEach(id -> update(id, null));
    deliver();
  }

  private void update(String id, @Nullable Member now) {
    missing.remove(id);
    Member before = now == null ? members.remove(id) : members.put(id, now);
    Change earlier = pending.remove(id);
    Member reported = earlier == null ? before : earlier.before;
    if (!Objects.equals(reported, now)) {
      pending.put(id, new Change(reported, now));
    }
  }

  private void deliver() {
    if (!delivering && !pending.isEmpty()) {
      enqueuePending();
      dispatch();
    }
  }

  private void enqueuePending() {
    pending.values().forEach(change -> batch.add(() -> report(change.before, change.after)));
    pending.clear();
  }

  private void dispatch() {
    delivering = true;
    callbacks.execute(() -> {
      for (Runnable next = batch.peek(); next != null; next = batch.peek()) {
        if (!closed) {
          next.run();
        }
        batch.remove();
      }
      session.run(() -> {
        delivering = false;
        deliver();
      });
    });
  }

  private void report(@Nullable Member before, @Nullable Member after) {
    if (before != null && after != null) {
      calls.tell("an update", () -> observer.onUpdate(before, after));
    } else if (after != null) {
      calls.tell("a join", () -> observer.onJoin(after));
    } else if (before != null) {
      calls.tell("a leave", () -> observer.onLeave(before));
    }
  }

  @Override
  public void stop() {
    closed = true;
    missingTimer.cancel();
    watch.stop();
  }

  @Override
  public void close() {
    closed = true;
    session.post(() -> client.stop(this));
  }
}

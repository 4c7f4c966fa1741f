package io.holdfast.locks.internal.session;

import io.holdfast.kv.Headers;
import io.holdfast.kv.KeyRange;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.Operation;
import io.holdfast.kv.RangeResult;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.internal.FairLimiter;
import io.holdfast.kv.internal.time.Backoff;
import io.holdfast.locks.LossReason;
import io.holdfast.locks.internal.protocol.MarkerTimes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Deletes tickets, and then reads what their attempts need to know. Removals that wait for the
 * window of one lock share a transaction and a read. Retries until the lease ends. Confined to the
 * session's mailbox.
 */
public final class TicketRemovals {
  /** Keeps a transaction with the longest lock name well below the default payload limit. */
  private static final int MAX_TICKETS = 512;

  /**
   * The removal of one ticket, which need not exist.
   *
   * @param ranges what to read once the ticket is gone
   * @param done receives the result of each range, or nothing if the lease or the bucket is gone
   */
  public record Removal(
      String ticket,
      LeaseValidity validity,
      List<KeyRange> ranges,
      Consumer<Map<KeyRange, RangeResult>> done) {}

  private final Session session;

  /** The batch of each lock that has not been sent yet. */
  private final Map<String, Batch> open = new HashMap<>();

  TicketRemovals(Session session) {
    this.session = session;
  }

  /** Starts a removal on the lock {@code name}. */
  public void add(String name, Removal removal) {
    session.cleanups.begin(removal);
    Batch waiting = open.get(name);
    if (waiting != null && waiting.hasRoomFor(removal)) {
      waiting.add(removal);
    } else {
      var batch = new Batch(name);
      batch.add(removal);
      open.put(name, batch);
      batch.submit();
    }
  }

  private void finish(Removal removal, Map<KeyRange, RangeResult> found) {
    removal.done().accept(found);
    session.cleanups.end(removal);
  }

  private final class Batch {
    private final String name;
    private final List<Removal> removals = new ArrayList<>();
    private final Set<KeyRange> ranges = new LinkedHashSet<>();
    private final Backoff backoff = session.backoff();
    private boolean deleted;

    Batch(String name) {
      this.name = name;
    }

    boolean hasRoomFor(Removal removal) {
      long added = removal.ranges().stream().filter(range -> !ranges.contains(range)).count();
      return removals.size() < MAX_TICKETS && ranges.size() + added <= KeyRange.MAX_RANGES;
    }

    void add(Removal removal) {
      removals.add(removal);
      ranges.addAll(removal.ranges());
    }

    void submit() {
      session.windows.cancellations().submit(name, this::send);
    }

    private void send(FairLimiter.Permit permit) {
      open.remove(name, this);
      if (!session.cleanups.isFinishing()) {
        // Deleting the lease removes all its tickets in one write.
        drop(removal -> removal.validity().ended() instanceof LossReason.Closed);
      }
      if (removals.isEmpty()) {
        permit.release();
      } else if (deleted) {
        read(permit);
      } else {
        delete(permit);
      }
    }

    /** Does not purge, because a bucket may deny that and a remaining ticket could be granted. */
    private void delete(FairLimiter.Permit permit) {
      var seal = Transaction.always();
      removals.forEach(each ->
          seal.then(new Operation.Delete(each.ticket(), Headers.NONE, MarkerTimes.SETTLING)));
      session.request(
          bucket -> bucket.commitAsync(seal.build()),
          done -> {
            deleted = true;
            read(permit);
          },
          error -> retry(permit, error));
    }

    private void read(FairLimiter.Permit permit) {
      var asked = List.copyOf(ranges);
      session.request(
          bucket -> bucket.rangesAsync(asked),
          reply -> {
            permit.release();
            var found = new HashMap<KeyRange, RangeResult>();
            for (int i = 0; i < asked.size(); i++) {
              found.put(asked.get(i), reply.items().get(i));
            }
            removals.forEach(removal -> finish(removal, found));
          },
          error -> retry(permit, error));
    }

    private void retry(FairLimiter.Permit permit, Throwable error) {
      permit.release();
      drop(removal ->
          !session.cleanups.shouldRetry(removal.validity().ended(), error)
              || error instanceof NotFoundException);
      if (!removals.isEmpty()) {
        session.after(backoff.next(), this::submit);
      }
    }

    private void drop(Predicate<Removal> needless) {
      var dropped = new ArrayList<Removal>();
      removals.removeIf(removal -> needless.test(removal) && dropped.add(removal));
      dropped.forEach(removal -> finish(removal, Map.of()));
    }
  }
}

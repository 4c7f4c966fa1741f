package io.holdfast.locks.internal.hold;

import io.holdfast.kv.Entry;
import io.holdfast.locks.internal.session.Session;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The callers of one client that wait for locks. Confined to the session's mailbox. */
public final class Admission {
  /** The place of a caller in its queue. */
  public interface Place {
    /** A place that no caller has. */
    Place NONE = Runnable::run;

    /**
     * Ends the caller's wait, unless it has ended. Runs {@code removed} once the store has no
     * ticket for the caller.
     */
    void leave(Runnable removed);

    /** Returns the last hold that was seen to block the caller, also after it has left, or null. */
    default @Nullable Entry blocker() {
      return null;
    }
  }

  final Session session;

  /** Thread-safe, unlike the rest. */
  final WindowBacklog backlog;

  /** The queues that have callers. */
  private final Map<Object, CallerQueue> queues = new HashMap<>();

  Admission(Session session) {
    this.session = session;
    this.backlog = new WindowBacklog(session);
  }

  /** Starts the wait of a caller, behind this client's earlier callers of the same kind. */
  public Place enter(Acquisition.Request request, Caller caller) {
    Object kind = request.queueing() ? request.kind() : caller;
    CallerQueue queue = queues.get(kind);
    if (queue == null || queue.retireIfRecovered()) {
      queue = new CallerQueue(this, request, emptied -> queues.remove(kind, emptied));
      queues.put(kind, queue);
    }
    return queue.enter(request, caller);
  }
}

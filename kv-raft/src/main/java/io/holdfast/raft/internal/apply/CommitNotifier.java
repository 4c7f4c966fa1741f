package io.holdfast.raft.internal.apply;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.function.Consumer;

/**
 * Answers a {@link CommitPoller} with the last committed entry, once that has reached the requested
 * position. Thread-safe; replies are sent outside the monitor.
 */
final class CommitNotifier {
  /** Each follower has one request at a time, so older ones beyond this number have timed out. */
  static final int MAX_REQUESTS = 64;

  private record Request(LogPosition position, Consumer<byte[]> answer) {}

  private final Deque<Request> requests = new ArrayDeque<>();
  private LogPosition committed = LogPosition.NONE;

  void handle(byte[] request, Consumer<byte[]> answer) {
    LogPosition wanted = LogPosition.decode(request);
    LogPosition reached;
    synchronized (this) {
      reached = committed;
      if (wanted.isAfter(reached)) {
        if (requests.size() == MAX_REQUESTS) {
          requests.remove();
        }
        requests.add(new Request(wanted, answer));
        return;
      }
    }
    answer.accept(reached.encode());
  }

  /** Called on the apply thread for each entry. */
  void committed(LogPosition entry) {
    var due = new ArrayList<Request>();
    synchronized (this) {
      committed = entry;
      for (var each = requests.iterator(); each.hasNext(); ) {
        Request request = each.next();
        if (!request.position().isAfter(entry)) {
          due.add(request);
          each.remove();
        }
      }
    }
    due.forEach(request -> request.answer().accept(entry.encode()));
  }
}

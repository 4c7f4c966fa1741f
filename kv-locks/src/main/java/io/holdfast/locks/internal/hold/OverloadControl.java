package io.holdfast.locks.internal.hold;

import io.holdfast.locks.internal.session.Session;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What one client knows about overload: of its acquire window, and of the locks for which its
 * callers have recently waited. The gates are confined to the session's mailbox.
 */
final class OverloadControl {
  /** A forgotten gate still serves the callers that it has. */
  private static final int MAX_GATES = 1024;

  final WindowBacklog backlog;

  private final Session session;
  private final Map<String, OverloadGate> gates = new LinkedHashMap<>(16, 0.75f, true);

  OverloadControl(Session session) {
    this.session = session;
    this.backlog = new WindowBacklog(session);
  }

  /** Returns the gate of the first overloaded queue that the request needs, or null. */
  @Nullable OverloadGate overloadedGate(Acquisition.Request request) {
    if (gates.isEmpty()) {
      return null;
    }
    for (String queue : request.queues()) {
      OverloadGate gate = gates.get(queue);
      if (gate != null && gate.appliesToNewCallers()) {
        return gate;
      }
    }
    return null;
  }

  /** Returns the gate of a queue, creating it if necessary. */
  OverloadGate gate(String queue) {
    var gate = gates.computeIfAbsent(queue, unused -> new OverloadGate(session, backlog));
    if (gates.size() > MAX_GATES) {
      gates.remove(gates.keySet().iterator().next());
    }
    return gate;
  }
}

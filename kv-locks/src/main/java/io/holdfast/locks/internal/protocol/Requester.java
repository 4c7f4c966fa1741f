package io.holdfast.locks.internal.protocol;

import java.util.Objects;
import org.slf4j.MDC;

/**
 * The call that requests a lock. The factories must run on the calling thread.
 *
 * @param id identifies the thread for deadlock detection
 * @param thread the thread's name, or an empty string if the call blocks none
 * @param trace the ID of the caller's trace, or an empty string
 */
public record Requester(RequesterId id, String thread, String trace) {
  /** Stands for no single call, as in a ticket that several share. */
  public static final Requester ANONYMOUS = new Requester(RequesterId.UNKNOWN, "", "");

  /** Describes a call that blocks this thread. */
  public static Requester blocking() {
    Thread thread = Thread.currentThread();
    // Virtual threads have no name by default. Thread dumps show their ID in this form.
    String name = thread.getName().isEmpty() ? "#" + thread.threadId() : thread.getName();
    return new Requester(RequesterId.thisThread(), name, currentTrace());
  }

  /** Describes an asynchronous call, whose thread moves on to other work. */
  public static Requester async() {
    return new Requester(RequesterId.UNKNOWN, "", currentTrace());
  }

  public boolean blocks() {
    return !thread.isEmpty();
  }

  /** Micrometer Tracing sets the first key of the logging context, and OpenTelemetry the second. */
  private static String currentTrace() {
    String trace = MDC.get("traceId");
    return trace != null ? trace : Objects.requireNonNullElse(MDC.get("trace_id"), "");
  }
}

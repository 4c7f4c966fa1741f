package io.holdfast.kv.internal.engine.table;

import io.holdfast.kv.internal.logging.Log;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Buffers the republished entries of a log entry until they are all visible. Confined to the apply
 * thread, except for {@link #add} and {@link #remove}.
 */
public final class Republishing {
  private static final Log log = Log.of(Republishing.class);

  private final List<RepublishListener> listeners = new CopyOnWriteArrayList<>();
  private final List<Republication> due = new ArrayList<>();

  /** Creates an instance without listeners. */
  public Republishing() {}

  /** Registers a listener for future writes. */
  public void add(RepublishListener listener) {
    listeners.add(listener);
  }

  /** Unregisters a listener. A call in progress may still finish. */
  public void remove(RepublishListener listener) {
    listeners.remove(listener);
  }

  /** Buffers an entry until the next {@link #tell}. */
  public void note(Republication republication) {
    if (!listeners.isEmpty()) {
      due.add(republication);
    }
  }

  /** Delivers the buffered entries. Listener exceptions are logged. */
  public void tell() {
    if (due.isEmpty()) {
      return;
    }
    for (Republication republication : due) {
      for (RepublishListener listener : listeners) {
        tell(listener, republication);
      }
    }
    due.clear();
  }

  private static void tell(RepublishListener listener, Republication republication) {
    try {
      listener.republished(republication);
    } catch (RuntimeException e) {
      log.error(
          "Could not republish revision {} of bucket '{}'; continuing with later " + "revisions",
          republication.entry().revision(),
          republication.entry().bucket().name(),
          e);
    }
  }
}

package io.holdfast.locks.internal.session;

import io.holdfast.locks.internal.protocol.HoldKeys;
import io.holdfast.locks.internal.protocol.LockKeys;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * An LRU set of the locks that were last seen contended, used to skip an immediate acquire that
 * would fail. All writes are conditional, so a stale hint costs only one request. Confined to the
 * session's mailbox.
 */
public final class BusyLocks {
  private static final int MAX_LOCKS = 1024;

  private final Map<String, Boolean> busy =
      new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Boolean> eldest) {
          return size() > MAX_LOCKS;
        }
      };

  public boolean contains(LockKeys keys) {
    return busy.get(keys.lock()) != null;
  }

  public void add(HoldKeys keys) {
    busy.put(keys.lock(), true);
  }

  public void remove(HoldKeys keys) {
    busy.remove(keys.lock());
  }
}

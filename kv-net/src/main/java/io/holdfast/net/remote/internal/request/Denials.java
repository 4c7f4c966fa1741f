package io.holdfast.net.remote.internal.request;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The subjects to which the server has refused a publish, in order. An entry is kept only while a
 * caller holds an earlier one. Thread-safe.
 */
final class Denials {
  static final class Entry {
    private final String subject;
    private volatile @Nullable Entry next;

    private Entry(String subject) {
      this.subject = subject;
    }

    void forEachLater(Consumer<String> action) {
      for (Entry later = next; later != null; later = later.next) {
        action.accept(later.subject);
      }
    }
  }

  private volatile Entry latest = new Entry("");

  Entry latest() {
    return latest;
  }

  synchronized void add(String subject) {
    var entry = new Entry(subject);
    latest.next = entry;
    latest = entry;
  }
}

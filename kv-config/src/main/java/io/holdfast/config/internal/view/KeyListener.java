package io.holdfast.config.internal.view;

import io.holdfast.config.ConfigDiff;
import io.holdfast.config.ConfigSnapshot;
import io.holdfast.kv.internal.thread.Mailbox;
import io.holdfast.kv.internal.time.ListenerCall;
import io.holdfast.kv.time.Clock;
import io.holdfast.kv.watch.KeyFilter;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Notifies one listener of changed keys, in its own mailbox so that it delays no other. */
final class KeyListener {
  private final KeyFilter filter;
  private final ConflatingQueue<Change> queue;
  private final Consumer<Change> delivery;

  /** A transition; {@code diff} is null after a merge, and is then computed on delivery. */
  private record Change(ConfigSnapshot before, ConfigSnapshot after, @Nullable ConfigDiff diff) {
    Change then(Change next) {
      return new Change(before, next.after, null);
    }
  }

  KeyListener(
      KeyFilter filter,
      Consumer<? super ConfigDiff> listener,
      ListenerCall calls,
      Mailbox mailbox,
      Clock clock) {
    this.filter = filter;
    this.queue = new ConflatingQueue<>(mailbox, clock, Change::then);
    this.delivery =
        change -> {
          ConfigDiff diff =
              change.diff != null
                  ? change.diff
                  : ConfigDiff.between(change.before, change.after).only(filter);
          if (!diff.isEmpty()) {
            calls.tell(diff, () -> listener.accept(diff));
          }
        };
  }

  void changed(ConfigSnapshot before, ConfigSnapshot after, ConfigDiff all) {
    ConfigDiff wanted = all.only(filter);
    if (!wanted.isEmpty()) {
      queue.offer(delivery, new Change(before, after, wanted));
    }
  }
}

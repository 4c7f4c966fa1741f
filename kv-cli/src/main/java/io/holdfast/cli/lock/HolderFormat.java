package io.holdfast.cli.lock;

import static io.holdfast.locks.internal.protocol.HolderText.who;

import io.holdfast.cli.support.Fields;
import io.holdfast.cli.support.Json;
import io.holdfast.cli.support.TerminalText;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.locks.LockStatus;
import io.holdfast.locks.internal.inspect.LockEntry;
import io.holdfast.locks.internal.inspect.LockState;
import io.holdfast.locks.internal.protocol.ScheduleLabel;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Formats locks and their holders as text or JSON. */
final class HolderFormat {
  private HolderFormat() {}

  /** Describes the holder of a lock. */
  static String text(LockStatus.Holder holder) {
    return switch (holder.grip()) {
      case HELD ->
          who(holder)
              + " holds it with fencing token "
              + holder.token()
              + " since "
              + holder.since();
      case RESTING ->
          who(holder) + " released it early; it stays locked until its minimum hold time ends";
      case FOREIGN -> "its key was not written by a lock client, and blocks it until deleted";
    };
  }

  /** Describes a lock's kind, its first holder and the number of its other holders and waiters. */
  static String text(LockState lock) {
    List<LockEntry> holders = lock.holders();
    return (lock.kind() == LockState.Kind.MUTEX ? "" : lock.kind().label() + ": ")
        + (holders.isEmpty() ? "it is free" : holder(holders.get(0)))
        + (holders.size() > 1 ? ", " + (holders.size() - 1) + " more holding" : "")
        + ", "
        + lock.waiters().size()
        + " waiting";
  }

  static String holder(LockEntry holder) {
    return mode(holder) + TerminalText.shown(text(holder.details()));
  }

  private static String mode(LockEntry party) {
    return party.mode().isEmpty() ? "" : party.mode() + " ";
  }

  /** Returns the fields of a lock. Those of its first holder also appear at the top level. */
  static Map<String, Object> fields(LockState lock) {
    var fields = Fields.of("lock", lock.name()).and("kind", kind(lock));
    lock.holders().stream().findFirst().ifPresent(first -> put(fields, first.details()));
    fields.put("holders", lock.holders().stream().map(HolderFormat::holderFields).toList());
    fields.put("waiting", lock.waiters().stream().map(each -> each.details().owner()).toList());
    return fields;
  }

  static String kind(LockState lock) {
    return lock.kind().name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private static void put(Map<String, Object> fields, LockStatus.Holder holder) {
    fields.put("holder", holder.owner());
    fields.put("host", holder.host());
    fields.put("token", holder.token().toString());
    fields.put("since", holder.since().toString());
    Json.putValue(fields, ScheduleLabel.hide(holder.value()));
  }

  private static void putOrigin(Map<String, Object> fields, LockStatus.Holder party) {
    putIfKnown(fields, "application", party.application());
    putIfKnown(fields, "thread", party.thread());
    putIfKnown(fields, "trace", party.trace());
  }

  private static void putIfKnown(Map<String, Object> fields, String name, String value) {
    if (!value.isEmpty()) {
      fields.put(name, value);
    }
  }

  private static Map<String, Object> holderFields(LockEntry holder) {
    var fields = waiterFields(holder);
    fields.put("token", holder.details().token().toString());
    return fields;
  }

  static String waiter(LockEntry waiter) {
    LockStatus.Holder ticket = waiter.details();
    long millis = Math.max(0, Duration.between(ticket.since(), Instant.now()).toMillis());
    return mode(waiter)
        + TerminalText.shown(who(ticket))
        + " has waited for "
        + DurationText.display(Duration.ofMillis(millis));
  }

  static Map<String, Object> waiterFields(LockEntry waiter) {
    LockStatus.Holder ticket = waiter.details();
    var fields = new Fields();
    fields.put("owner", ticket.owner());
    fields.put("host", ticket.host());
    putOrigin(fields, ticket);
    fields.put("since", ticket.since().toString());
    if (!waiter.mode().isEmpty()) {
      fields.put("mode", waiter.mode());
    }
    return fields;
  }
}

package io.holdfast.cli.lock;

import io.holdfast.cli.Json;
import io.holdfast.cli.TerminalText;
import io.holdfast.kv.time.DurationText;
import io.holdfast.locks.LockStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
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

  private static String who(LockStatus.Holder holder) {
    return holder.host().isEmpty() ? holder.owner() : holder.owner() + " on " + holder.host();
  }

  /** Describes a lock's holder and its number of waiters. */
  static String text(LockStatus lock) {
    String taken = lock.holder().map(HolderFormat::text).orElse("it is free");
    return TerminalText.shown(taken) + ", " + lock.waiters().size() + " waiting";
  }

  static Map<String, Object> fields(LockStatus lock) {
    var fields = new LinkedHashMap<String, Object>();
    fields.put("lock", lock.name());
    lock.holder().ifPresent(holder -> put(fields, holder));
    fields.put("waiting", lock.waiters().stream().map(LockStatus.Waiter::owner).toList());
    return fields;
  }

  private static void put(Map<String, Object> fields, LockStatus.Holder holder) {
    fields.put("holder", holder.owner());
    fields.put("host", holder.host());
    fields.put("token", holder.token().toString());
    fields.put("since", holder.since().toString());
    Json.putValue(fields, holder.value());
  }

  static String waiter(LockStatus.Holder ticket) {
    long millis = Math.max(0, Duration.between(ticket.since(), Instant.now()).toMillis());
    return TerminalText.shown(who(ticket))
        + " has waited for "
        + DurationText.display(Duration.ofMillis(millis));
  }

  static Map<String, Object> waiterFields(LockStatus.Holder ticket) {
    var fields = new LinkedHashMap<String, Object>();
    fields.put("owner", ticket.owner());
    fields.put("host", ticket.host());
    fields.put("since", ticket.since().toString());
    return fields;
  }
}

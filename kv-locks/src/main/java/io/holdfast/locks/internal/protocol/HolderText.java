package io.holdfast.locks.internal.protocol;

import io.holdfast.kv.Entry;
import io.holdfast.locks.LockStatus;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/** Describes a holder or waiter in the same words for exceptions and commands. */
public final class HolderText {
  /** Above the longest description of a lock client, so it cuts only what others have written. */
  private static final int MAX_LENGTH = 600;

  private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");

  private HolderText() {}

  /** Returns, for example, {@code pid-7 on web-1 (application billing, thread main)}, unescaped. */
  public static String who(LockStatus.Holder party) {
    boolean addHost = !party.host().isEmpty() && !party.owner().endsWith("@" + party.host());
    var origin = new StringJoiner(", ", " (", ")").setEmptyValue("");
    add(origin, "application ", party.application());
    add(origin, "thread ", party.thread());
    add(origin, "trace ", party.trace());
    return party.owner() + (addHost ? " on " + party.host() : "") + origin;
  }

  private static void add(StringJoiner origin, String label, String part) {
    if (!part.isEmpty()) {
      origin.add(label + part);
    }
  }

  /** Completes a sentence about a lock that was not granted, as one line that is safe to log. */
  public static String blocked(Entry hold) {
    LockStatus.Holder holder = LockRecord.holder(hold);
    return switch (holder.grip()) {
      case HELD -> "was held by " + printable(who(holder)) + " since " + holder.since();
      case RESTING -> "was within the minimum hold time of " + printable(who(holder));
      case FOREIGN -> "was blocked by a key that no lock client wrote";
    };
  }

  /** Makes another client's text safe for one line of a log. */
  public static String printable(String text) {
    String kept = text.substring(0, Math.min(text.length(), MAX_LENGTH));
    return UNPRINTABLE.matcher(kept).replaceAll("?");
  }
}

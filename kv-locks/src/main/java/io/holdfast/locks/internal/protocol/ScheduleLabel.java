package io.holdfast.locks.internal.protocol;

import io.holdfast.kv.Bytes;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The value by which a Spring application's candidacy tells which leader-only methods it schedules.
 * The application has not published it, so observers and operators see an empty value.
 */
public final class ScheduleLabel {
  private static final String PREFIX = "holdfast.schedules:";
  private static final int MAX_METHODS = 100;

  private ScheduleLabel() {}

  /** Returns the label, or an empty value for too many methods. */
  public static Bytes of(List<String> methods) {
    return methods.size() > MAX_METHODS
        ? Bytes.EMPTY
        : Bytes.utf8(
            methods.stream().map(ScheduleLabel::hash).collect(Collectors.joining(",", PREFIX, "")));
  }

  /** Returns whether a value is a label, and lacks this method. */
  public static boolean lacks(Bytes value, String method) {
    return value.utf8().startsWith(PREFIX) && !value.utf8().contains(hash(method));
  }

  /** Returns any value but a label unchanged. */
  public static Bytes hide(Bytes value) {
    return value.utf8().startsWith(PREFIX) ? Bytes.EMPTY : value;
  }

  private static String hash(String method) {
    return HexFormat.of().toHexDigits(method.hashCode());
  }
}

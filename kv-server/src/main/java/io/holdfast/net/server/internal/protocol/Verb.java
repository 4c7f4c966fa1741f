package io.holdfast.net.server.internal.protocol;

import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/** The protocol operations that a client may send. Case-insensitive. */
enum Verb {
  CONNECT,
  PING,
  PONG,
  SUB,
  UNSUB,
  PUB,
  HPUB;

  private static final Verb[] ALL = values();

  /** Returns the verb in the given bytes, or null if there is none. */
  static @Nullable Verb read(ByteBuf in, int index, int length) {
    for (Verb verb : ALL) {
      if (verb.name().length() == length && verb.matchesPrefix(in, index, length)) {
        return verb;
      }
    }
    return null;
  }

  /**
   * Returns whether an incomplete line could start with a verb, so that other protocols are
   * rejected early.
   */
  static boolean mayBegin(ByteBuf in, int index, int length) {
    for (Verb verb : ALL) {
      int known = verb.name().length();
      if (verb.matchesPrefix(in, index, Math.min(known, length))
          && (length <= known || ControlLine.isBlank(in.getByte(index + known)))) {
        return true;
      }
    }
    return false;
  }

  private boolean matchesPrefix(ByteBuf in, int index, int length) {
    for (int i = 0; i < length; i++) {
      if ((in.getByte(index + i) & ~0x20) != name().charAt(i)) {
        return false;
      }
    }
    return true;
  }
}

package io.holdfast.net.server.internal.connection;

import io.holdfast.kv.Bytes;

/** Validates header blocks: a version line, header lines and an empty line, each ending in CRLF. */
final class HeaderBlock {
  private static final byte[] VERSION = {'N', 'A', 'T', 'S', '/', '1', '.', '0'};

  private HeaderBlock() {}

  /** Returns whether the block is empty, or well-formed with no NUL, bare CR or bare LF. */
  static boolean isWellFormed(Bytes block) {
    int length = block.length();
    if (length == 0) {
      return true;
    }
    if (length < VERSION.length + 4) {
      return false;
    }
    for (int i = 0; i < VERSION.length; i++) {
      if (block.at(i) != VERSION[i]) {
        return false;
      }
    }
    for (int i = VERSION.length; i < length; i++) {
      byte b = block.at(i);
      if (b == 0 || (b == '\n' && block.at(i - 1) != '\r')) {
        return false;
      }
      if (b == '\r' && (i + 1 == length || block.at(i + 1) != '\n')) {
        return false;
      }
    }
    return block.at(length - 1) == '\n' && block.at(length - 3) == '\n';
  }
}

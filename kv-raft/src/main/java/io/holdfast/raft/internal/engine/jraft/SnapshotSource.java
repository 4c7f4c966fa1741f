package io.holdfast.raft.internal.engine.jraft;

import io.holdfast.raft.internal.engine.Member;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Identifies a snapshot to download. JRaft passes it between nodes as a URI.
 *
 * @param leader the node that has the snapshot
 * @param index the last included log index
 */
record SnapshotSource(Member leader, long index) {
  /** A snapshot is one file. */
  static final String FILE = "snapshot";

  private static final Pattern FORM =
      Pattern.compile("remote://node-(\\d{1,9}):(\\d{1,9})/(\\d{1,18})");

  /**
   * Parses a snapshot URI.
   *
   * @throws IllegalArgumentException if it is malformed
   */
  static SnapshotSource of(String uri) {
    Matcher parts = FORM.matcher(uri);
    if (!parts.matches()) {
      throw new IllegalArgumentException("invalid snapshot URI '" + uri + "'");
    }
    return new SnapshotSource(
        new Member(Integer.parseInt(parts.group(1)), Integer.parseInt(parts.group(2))),
        Long.parseLong(parts.group(3)));
  }

  String uri() {
    return "remote://" + leader + "/" + index;
  }

  @Override
  public String toString() {
    return "the leader's snapshot up to entry " + index;
  }
}

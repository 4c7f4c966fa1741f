package io.holdfast.raft.internal.cluster;

import io.holdfast.kv.DamagedException;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * A node's cluster bootstrap state, exchanged in the peer handshake. Encoded as a keyword followed
 * by fields. Immutable.
 */
public sealed interface Birth {
  /**
   * Waiting to hear from all initial members.
   *
   * @param place an ID shared by the nodes that bootstrap together
   * @param claim this node's random directory ID
   */
  record Awaited(String place, long claim) implements Birth {}

  /**
   * Permanently committed to a set of directories.
   *
   * @param claims the directory IDs of the initial members, by node number
   */
  record Agreed(SortedMap<Integer, Long> claims) implements Birth {
    /** Copies the map. */
    public Agreed {
      claims = Collections.unmodifiableSortedMap(new TreeMap<>(claims));
    }

    boolean has(int number, long claim) {
      return Long.valueOf(claim).equals(claims.get(number));
    }

    /** Derives the cluster ID from all directory IDs. */
    Begun begun() {
      String all = "holdfast cluster of " + claimsText(claims);
      return new Begun(UUID.nameUUIDFromBytes(all.getBytes(StandardCharsets.UTF_8)).toString());
    }
  }

  /**
   * Bootstrap is complete, so elections and writes may proceed.
   *
   * @param id the unique cluster ID
   */
  record Begun(String id) implements Birth {}

  private static String claimsText(Map<Integer, Long> claims) {
    return claims.entrySet().stream()
        .map(each -> each.getKey() + "=" + Long.toHexString(each.getValue()))
        .collect(Collectors.joining(","));
  }

  private static SortedMap<Integer, Long> claims(String text) {
    var claims = new TreeMap<Integer, Long>();
    for (String each : text.split(",", -1)) {
      int middle = each.indexOf('=');
      claims.put(
          Integer.parseInt(each, 0, Math.max(0, middle), 10),
          Long.parseUnsignedLong(each, middle + 1, each.length(), 16));
    }
    return claims;
  }

  /** Returns the encoding used on disk and on the wire. */
  default String text() {
    if (this instanceof Awaited awaited) {
      return "awaited " + awaited.place() + " " + Long.toHexString(awaited.claim());
    }
    return this instanceof Agreed agreed
        ? "agreed " + claimsText(agreed.claims())
        : "begun " + ((Begun) this).id();
  }

  /** Returns whether an encoded state, which may be malformed, is an {@link Awaited}. */
  static boolean isAwaited(String text) {
    return text.startsWith("awaited ");
  }

  /** Returns the cluster ID in an encoded state, or an empty string before bootstrap completes. */
  static String idIn(String text) {
    return !text.isEmpty() && parse(text) instanceof Begun begun ? begun.id() : "";
  }

  /**
   * Parses {@link #text}.
   *
   * @throws DamagedException if it is malformed or unsupported
   */
  static Birth parse(String text) {
    String[] parts = text.split(" ", -1);
    try {
      if (parts.length == 3 && parts[0].equals("awaited")) {
        return new Awaited(parts[1], Long.parseUnsignedLong(parts[2], 16));
      }
      if (parts.length == 2 && parts[0].equals("agreed")) {
        return new Agreed(claims(parts[1]));
      }
      if (parts.length == 2 && parts[0].equals("begun") && !parts[1].isEmpty()) {
        return new Begun(parts[1]);
      }
    } catch (NumberFormatException e) {
      throw new DamagedException("invalid cluster bootstrap state '" + text + "'", e);
    }
    throw new DamagedException("invalid cluster bootstrap state '" + text + "'");
  }
}

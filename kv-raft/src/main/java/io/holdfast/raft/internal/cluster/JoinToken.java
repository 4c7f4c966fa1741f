package io.holdfast.raft.internal.cluster;

import io.holdfast.kv.DamagedException;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.engine.log.MemberList;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.zip.CRC32C;

/**
 * The information that a new node needs to join a cluster. It is not a secret: the cluster must
 * still admit the node, and admits only one directory.
 *
 * @param cluster the ID shared by the members' directories
 * @param birth the unique cluster ID
 * @param number the new node's number
 * @param roster a member list that includes the new node
 */
public record JoinToken(String cluster, String birth, int number, Roster roster) {
  private static final String MARK = "hfjoin2.";

  /** Checks that the cluster has bootstrapped and that the node is in the list. */
  public JoinToken {
    if (birth.isEmpty()) {
      throw new InvalidArgumentException(
          "cannot join a cluster that has not bootstrapped: start all of its initial "
              + "nodes first");
    }
    if (roster.node(number).isEmpty()) {
      throw new InvalidArgumentException("the join token's member list has no node " + number);
    }
  }

  /** Returns the node that this token is for. */
  public ClusterNode self() {
    return roster.node(number).orElseThrow();
  }

  /** Returns the token as a string of letters, digits, '.', '-' and '_'. */
  public String text() {
    byte[] content =
        "%s\n%s\n%s\n%s\n%s"
            .formatted(cluster, birth, number, roster.version(), roster.text())
            .getBytes(StandardCharsets.UTF_8);
    var all = ByteBuffer.allocate(Integer.BYTES + content.length);
    all.putInt(checksum(content)).put(content);
    return MARK + Base64.getUrlEncoder().withoutPadding().encodeToString(all.array());
  }

  /**
   * Parses a token.
   *
   * @param text the result of {@link #text}
   * @return the token
   * @throws InvalidArgumentException if the text is malformed or truncated
   */
  public static JoinToken parse(String text) {
    String trimmed = text.strip();
    if (!trimmed.startsWith(MARK)) {
      throw new InvalidArgumentException(
          "invalid join token: expected one that starts with '"
              + MARK
              + "', as printed by 'cluster add' or 'cluster heal'");
    }
    try {
      var all = ByteBuffer.wrap(Base64.getUrlDecoder().decode(trimmed.substring(MARK.length())));
      int checksum = all.getInt();
      var content = new byte[all.remaining()];
      all.get(content);
      if (checksum != checksum(content)) {
        throw new IllegalArgumentException("checksum mismatch");
      }
      String[] parts = new String(content, StandardCharsets.UTF_8).split("\n", 5);
      return new JoinToken(
          parts[0],
          parts[1],
          Integer.parseInt(parts[2]),
          Roster.of(new MemberList(Long.parseLong(parts[3]), parts[4])));
    } catch (IllegalArgumentException
        | java.nio.BufferUnderflowException
        | ArrayIndexOutOfBoundsException
        | DamagedException e) {
      throw new InvalidArgumentException(
          "the join token is truncated or corrupt: " + e.getMessage() + "; copy it again", e);
    }
  }

  private static int checksum(byte[] content) {
    var sum = new CRC32C();
    sum.update(content);
    return (int) sum.getValue();
  }
}

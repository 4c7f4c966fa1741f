package io.holdfast.raft.internal.node;

import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.internal.engine.log.MemberList;
import io.holdfast.raft.internal.cluster.ClusterNode;
import io.holdfast.raft.internal.cluster.Roster;
import io.holdfast.raft.internal.link.Introduction;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a node knows of its cluster, as the details of an {@link Introduction}. Immutable.
 *
 * @param cluster the cluster ID
 * @param leader the leader's number, or 0 if the node knows none
 * @param voters the voters' numbers
 */
public record PeerView(
    String cluster, ClusterNode node, int leader, Set<Integer> voters, Roster roster) {
  /** Returns null, which means unknown, for an empty or malformed text. */
  public static @Nullable PeerView parse(String text) {
    String[] parts = text.split("\n", 2);
    String[] head = parts[0].split(" ", -1);
    if (parts.length < 2 || head.length < 4) {
      return null;
    }
    try {
      Roster roster = Roster.of(new MemberList(1, parts[1]));
      return new PeerView(
          UUID.fromString(head[0]).toString(),
          roster.require(head[1]),
          Integer.parseInt(head[2]),
          Stream.of(head[3].split(",", -1))
              .map(Integer::valueOf)
              .collect(Collectors.toUnmodifiableSet()),
          roster);
    } catch (IllegalArgumentException | HoldfastException malformed) {
      return null;
    }
  }

  /** Returns the sender's view, if an inquiry has one. */
  public static @Nullable PeerView inInquiry(String inquiry) {
    return inquiry.startsWith(Introduction.QUESTION)
        ? parse(inquiry.substring(Introduction.QUESTION.length()))
        : null;
  }

  /** A later release may add words to the first line. */
  String text() {
    String numbers = voters.stream().map(String::valueOf).collect(Collectors.joining(","));
    return cluster + " " + node.name() + " " + leader + " " + numbers + "\n" + roster.text();
  }

  public boolean lists(String name) {
    return roster.named(name).isPresent();
  }

  boolean listsAtItsAddress(ClusterNode other) {
    return roster
        .named(other.name())
        .filter(each -> each.address().equals(other.address()))
        .isPresent();
  }

  /** Describes the node for messages. */
  public String describe() {
    return "node %s at %s of cluster %s".formatted(node.name(), node.address(), cluster);
  }
}

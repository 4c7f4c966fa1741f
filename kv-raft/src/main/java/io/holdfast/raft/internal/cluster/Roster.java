package io.holdfast.raft.internal.cluster;

import io.holdfast.kv.DamagedException;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.ServerMessages;
import io.holdfast.kv.internal.engine.log.MemberList;
import io.holdfast.raft.internal.engine.Member;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The desired member list of a cluster, replicated as {@link #text}. Immutable.
 *
 * @param version see {@link MemberList#version}; 0 if not yet written
 * @param nextNumber the number for the next added node; numbers are never reused
 * @param nodes the members, ordered by number
 */
public record Roster(long version, int nextNumber, List<ClusterNode> nodes) {
  /** The value before any member list has been written. */
  public static final Roster NONE = new Roster(0, 1, List.of());

  private static final String FORM = "1";

  /** Sorts the nodes and checks that names, numbers and addresses are unique. */
  public Roster {
    nodes = nodes.stream().sorted(Comparator.comparingInt(each -> each.member().number())).toList();
    for (int i = 0; i < nodes.size(); i++) {
      for (ClusterNode other : nodes.subList(i + 1, nodes.size())) {
        checkApart(nodes.get(i), other);
      }
    }
  }

  private static void checkApart(ClusterNode one, ClusterNode other) {
    if (one.name().equals(other.name())) {
      throw new InvalidArgumentException(
          "node '%s' is named twice: give each its own name".formatted(one.name()));
    }
    if (one.isAt(other)) {
      throw new InvalidArgumentException(
          "nodes '%s' and '%s' have the same peer address %s: give each its own address"
              .formatted(one.name(), other.name(), one.address()));
    }
    if (one.member().number() == other.member().number()) {
      throw new InvalidArgumentException(
          "nodes '%s' and '%s' both have number %s"
              .formatted(one.name(), other.name(), one.member().number()));
    }
  }

  /** Creates the initial member list, numbering the nodes in name order. */
  public static Roster founding(SortedMap<String, InetSocketAddress> addresses) {
    var nodes = new ArrayList<ClusterNode>();
    addresses.forEach((name, address) ->
        nodes.add(ClusterNode.at(name, new Member(nodes.size() + 1, 0), address)));
    return new Roster(0, nodes.size() + 1, nodes);
  }

  /**
   * Parses the replicated member list.
   *
   * @throws DamagedException if it is malformed or has a newer format
   */
  public static Roster of(MemberList list) {
    if (list.version() == 0) {
      return NONE;
    }
    try {
      String[] lines = list.text().split("\n", -1);
      String[] head = lines[0].split(" ", -1);
      if (head.length != 2 || !head[0].equals(FORM)) {
        throw new InvalidArgumentException("invalid header '" + lines[0] + "'");
      }
      var nodes = new ArrayList<ClusterNode>();
      for (String line : List.of(lines).subList(1, lines.length)) {
        nodes.add(node(line));
      }
      return new Roster(list.version(), Integer.parseInt(head[1]), nodes);
    } catch (IllegalArgumentException | InvalidArgumentException e) {
      throw new DamagedException(
          "cannot read version "
              + list.version()
              + " of the member list: "
              + e.getMessage()
              + "; start the release that wrote it",
          e);
    }
  }

  private static ClusterNode node(String line) {
    String[] parts = line.split(" ", -1);
    if (parts.length != 6) {
      throw new InvalidArgumentException("invalid node line '" + line + "'");
    }
    return new ClusterNode(
        parts[0],
        new Member(Integer.parseInt(parts[1]), Integer.parseInt(parts[2])),
        parts[3],
        Integer.parseInt(parts[4]),
        Long.parseUnsignedLong(parts[5], 16));
  }

  /**
   * Encodes the list as the line {@code 1 NEXT-NUMBER}, where 1 is the format version, followed by
   * one line {@code NAME NUMBER INCARNATION HOST PORT CLAIM} per node.
   */
  public String text() {
    return nodes.stream()
        .map(node ->
            "\n%s %s %s %s %s %x"
                .formatted(
                    node.name(),
                    node.member().number(),
                    node.member().incarnation(),
                    node.host(),
                    node.port(),
                    node.claim()))
        .collect(Collectors.joining("", FORM + " " + nextNumber, ""));
  }

  /** Returns the comma-separated node names. */
  public String names() {
    return nodes.stream().map(ClusterNode::name).collect(Collectors.joining(", "));
  }

  /** Returns the desired voters. */
  public Set<Member> members() {
    return nodes.stream().map(ClusterNode::member).collect(Collectors.toUnmodifiableSet());
  }

  /** Finds a node by number, ignoring its incarnation. */
  public Optional<ClusterNode> node(int number) {
    return nodes.stream().filter(node -> node.member().number() == number).findFirst();
  }

  /** Finds a node by name. */
  public Optional<ClusterNode> named(String name) {
    return nodes.stream().filter(node -> node.name().equals(name)).findFirst();
  }

  /**
   * Returns the named node.
   *
   * @throws InvalidArgumentException if there is none
   */
  public ClusterNode require(String name) {
    return named(name)
        .orElseThrow(() ->
            new InvalidArgumentException(
                "the cluster has no node '%s', its nodes are %s".formatted(name, names())));
  }

  /** Returns a copy with a new node, which gets the next number. */
  Roster with(String name, InetSocketAddress address) {
    if (named(name).isPresent()) {
      throw new InvalidArgumentException(
          ("the cluster "
                  + ServerMessages.NODE_EXISTS
                  + " '%1$s': choose another name or, if it lost its join "
                  + "token or its data, get a new token with 'holdfast cluster heal %1$s'")
              .formatted(name));
    }
    var more = new ArrayList<>(nodes);
    more.add(ClusterNode.at(name, new Member(nextNumber, 0), address));
    return new Roster(version, nextNumber + 1, more);
  }

  Roster without(String name) {
    ClusterNode gone = require(name);
    return new Roster(
        version, nextNumber, nodes.stream().filter(node -> !node.equals(gone)).toList());
  }

  Roster moved(String name, InetSocketAddress to) {
    return changed(require(name), node -> node.moved(to));
  }

  /** Returns a copy in which the node has a new incarnation and no directory. */
  Roster renewed(String name) {
    return changed(require(name), ClusterNode::renewed);
  }

  /** Returns a copy in which the node is bound to a directory ID. */
  Roster claimed(ClusterNode node, long by) {
    return changed(node, each -> each.claimed(by));
  }

  private Roster changed(ClusterNode which, UnaryOperator<ClusterNode> change) {
    return new Roster(
        version,
        nextNumber,
        nodes.stream().map(node -> node.equals(which) ? change.apply(node) : node).toList());
  }

  /** Returns the reason to reject a removed or replaced peer, otherwise null. */
  @Nullable String refusal(Member peer) {
    Optional<ClusterNode> known = node(peer.number());
    if (known.isEmpty()) {
      // A higher number may belong to a newer list that this node has not seen.
      return peer.number() < nextNumber
          ? ("node %s was removed from the cluster: to rejoin, run 'holdfast cluster add', and start"
                  + " it on an empty directory with --join and the new token")
              .formatted(peer.number())
          : null;
    }
    return peer.incarnation() < known.get().member().incarnation()
        ? ("this instance of node '%s' has been replaced: move its directory away and run "
                + "'holdfast cluster heal'")
            .formatted(known.get().name())
        : null;
  }
}

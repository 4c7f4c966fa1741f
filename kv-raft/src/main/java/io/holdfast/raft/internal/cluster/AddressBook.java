package io.holdfast.raft.internal.cluster;

import com.alipay.sofa.jraft.util.Endpoint;
import io.holdfast.raft.internal.engine.Member;
import io.holdfast.raft.internal.link.LinkSecurity;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks peer addresses and removed members. Thread-safe.
 *
 * <p>Either the member list or the startup configuration can be stale after a node moves, so
 * connections alternate between both addresses. The handshake verifies the peer's identity.
 */
public final class AddressBook implements LinkSecurity.Names {
  private final Map<String, InetSocketAddress> configured;
  private final Map<Integer, Integer> attempts = new ConcurrentHashMap<>();

  /** Previous members by number. A removed node must stay reachable until it loses its vote. */
  private final Map<Integer, ClusterNode> former = new ConcurrentHashMap<>();

  /** Addresses that peers have reported themselves and that the member list lacks, by number. */
  private final Map<Integer, ClusterNode> reported = new ConcurrentHashMap<>();

  private volatile Roster roster;

  /** Empty until a Raft configuration has been read. */
  private volatile Set<Member> voters = Set.of();

  /**
   * Creates an address book.
   *
   * @param configured the addresses given at startup, by name
   * @param known the latest known member list
   */
  public AddressBook(Map<String, InetSocketAddress> configured, Roster known) {
    this.configured = Map.copyOf(configured);
    this.roster = known;
  }

  /** Returns the latest known member list. */
  public Roster roster() {
    return roster;
  }

  /** Adopts a member list if it is newer, and returns whether it was. */
  public synchronized boolean learn(Roster found) {
    if (found.version() <= roster.version()) {
      return false;
    }
    for (ClusterNode node : roster.nodes()) {
      former.put(node.member().number(), node);
    }
    roster = found;
    reported.values().removeIf(this::isListed);
    return true;
  }

  /** Records where a peer says that it listens. This does not make it a member. */
  public synchronized void learnAddress(ClusterNode peer) {
    if (isListed(peer)) {
      reported.remove(peer.member().number());
    } else {
      reported.put(peer.member().number(), peer);
    }
  }

  private boolean isListed(ClusterNode peer) {
    return roster.node(peer.member().number()).filter(peer::isAt).isPresent();
  }

  /** Returns all current members. */
  public Set<Member> members() {
    return roster.members();
  }

  /** Returns the permanent numbers of all current members. */
  public Set<Integer> numbers() {
    return members().stream().map(Member::number).collect(Collectors.toUnmodifiableSet());
  }

  /** Returns the next address to try for {@code peer}, or null if unknown. */
  public @Nullable InetSocketAddress find(Endpoint peer) {
    int number = Member.at(peer).number();
    List<InetSocketAddress> places = places(number);
    return places.isEmpty()
        ? null
        : places.get((attempts.merge(number, 1, Integer::sum) - 1) % places.size());
  }

  private List<InetSocketAddress> places(int number) {
    var places = new ArrayList<InetSocketAddress>();
    roster
        .node(number)
        .or(() -> Optional.ofNullable(former.get(number)))
        .ifPresent(node -> {
          places.add(node.unresolved());
          InetSocketAddress told = configured.get(node.name());
          if (told != null) {
            var also = InetSocketAddress.createUnresolved(told.getHostString(), told.getPort());
            if (!places.contains(also)) {
              places.add(also);
            }
          }
        });
    ClusterNode own = reported.get(number);
    if (own != null && !places.contains(own.unresolved())) {
      places.add(own.unresolved());
    }
    return places;
  }

  /** Records the voters of the latest Raft configuration entry. */
  public void voting(Set<Member> now) {
    voters = now;
  }

  /** Returns the voters, including the old ones during joint consensus. */
  public Set<Member> voters() {
    return voters;
  }

  /**
   * Returns the reason to reject {@code peer}, or null. A removed node is accepted while it is
   * still a voter, because committing its removal may need its vote.
   */
  public @Nullable String refusal(Endpoint peer) {
    Member who = Member.at(peer);
    return voters.contains(who) ? null : roster.refusal(who);
  }

  @Override
  public @Nullable String of(Endpoint peer) {
    return roster.node(Member.at(peer).number()).map(ClusterNode::name).orElse(null);
  }

  @Override
  public boolean isTaken(String name) {
    return roster.nodes().stream().anyMatch(node -> node.name().equalsIgnoreCase(name));
  }

  /**
   * Returns a peer's configured name for messages, with its incarnation if that is not the listed
   * one. Unknown peers are described by their Raft identity.
   */
  public String nameOf(Endpoint peer) {
    return Stream.of(roster.nodes(), former.values(), reported.values())
        .flatMap(Collection::stream)
        .filter(node -> node.member().endpoint().getIp().equals(peer.getIp()))
        .findFirst()
        .map(node ->
            node.member().incarnation() == peer.getPort()
                ? node.name()
                : node.name() + " (incarnation " + peer.getPort() + ")")
        .orElseGet(peer::toString);
  }
}

package io.holdfast.raft.internal.cluster;

import com.alipay.sofa.jraft.util.Endpoint;
import io.holdfast.kv.DamagedException;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.raft.internal.cluster.Birth.Agreed;
import io.holdfast.raft.internal.cluster.Birth.Awaited;
import io.holdfast.raft.internal.cluster.Birth.Begun;
import io.holdfast.raft.internal.engine.Member;
import io.holdfast.raft.internal.link.Belonging;
import io.holdfast.raft.internal.storage.DirectoryRefusedException;
import java.util.HashSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Bootstraps a cluster by having its initial members agree on their directory IDs before any vote.
 * This makes the cluster ID unique, even on reused addresses, and prevents a member from returning
 * with an empty directory (guarantee G13).
 *
 * <p>First, a node that has received all IDs commits to them durably. Second, once all nodes have
 * committed to the same IDs, bootstrap is complete. Raft messages pass only between nodes that have
 * completed it, so every peer can later detect a lost directory.
 *
 * <p>Thread-safe. State is persisted under the monitor, which {@link #told} does not need.
 */
public final class Founding implements Belonging {
  private static final Log logger = Log.of(Founding.class);
  private static final Verdict NOT_BEGUN = new NotBegun();

  private final int self;
  private final Set<Integer> founders;
  private final Consumer<String> persist;
  private final Consumer<HoldfastException> onReplaced;
  private final SortedMap<Integer, Long> claims = new TreeMap<>();
  private final Set<Integer> bound = new HashSet<>();
  private volatile Birth birth;

  /** Outlasts the bootstrap, because a handshake from before its end may still arrive. */
  private @Nullable Agreed agreement;

  private boolean replaced;

  /**
   * Resumes bootstrap from a stored state.
   *
   * @param self this node's number
   * @param founders the initial members' numbers; ignored after agreement
   * @param persist persists the encoded state
   * @param onReplaced called once if the cluster bootstrapped with a different directory for this
   *     node; must stop the node asynchronously
   */
  public Founding(
      int self,
      Set<Integer> founders,
      Birth known,
      Consumer<String> persist,
      Consumer<HoldfastException> onReplaced) {
    this.self = self;
    this.founders = Set.copyOf(founders);
    this.persist = persist;
    this.onReplaced = onReplaced;
    this.birth = known;
    if (known instanceof Awaited awaited) {
      claims.put(self, awaited.claim());
      commitIfAllReceived();
    } else if (known instanceof Agreed agreed) {
      agreement = agreed;
      bound.add(self);
    }
    if (!(birth instanceof Begun)) {
      logger.info("Waiting for all {} nodes to bootstrap the cluster", founders.size());
    }
  }

  @Override
  public String told() {
    return birth.text();
  }

  @Override
  public synchronized Verdict hear(Endpoint peer, String told) {
    int number = Member.at(peer).number();
    Birth theirs;
    try {
      theirs = Birth.parse(told);
    } catch (DamagedException e) {
      return new Apart(e.getMessage() + ": upgrade the older of the two nodes");
    }
    if (theirs instanceof Begun begun) {
      return hear(begun);
    }
    return theirs instanceof Agreed agreed ? hear(number, agreed) : hear(number, (Awaited) theirs);
  }

  private Verdict hear(Begun theirs) {
    if (birth instanceof Awaited) {
      return replaced();
    }
    if (birth instanceof Agreed mine && mine.begun().equals(theirs)) {
      begin(theirs);
    }
    return birth.equals(theirs) ? new Together() : apart(theirs);
  }

  private Verdict hear(int number, Agreed theirs) {
    if (birth instanceof Awaited mine) {
      if (!theirs.has(self, mine.claim())) {
        return replaced();
      }
      bind(theirs);
    }
    if (birth instanceof Agreed mine && mine.equals(theirs)) {
      bound.add(number);
      finishIfAllCommitted(mine);
    }
    return idOf(birth).equals(theirs.begun()) ? NOT_BEGUN : apart(theirs.begun());
  }

  private Verdict hear(int number, Awaited theirs) {
    if (birth instanceof Awaited mine) {
      if (!mine.place().equals(theirs.place())) {
        return new Apart(
            "the nodes are bootstrapping different clusters: start both with the same list "
                + "of nodes, and either both with empty directories or both with their data");
      }
      claims.put(number, theirs.claim());
      commitIfAllReceived();
      return NOT_BEGUN;
    }
    return agreement != null && agreement.has(number, theirs.claim())
        ? NOT_BEGUN
        : new Apart(
            "the peer has a new data directory instead of its original one: if that was "
                + "lost, replace the node with 'holdfast cluster heal'");
  }

  private void commitIfAllReceived() {
    if (claims.keySet().containsAll(founders)) {
      bind(new Agreed(claims));
    }
  }

  private void bind(Agreed to) {
    persist.accept(to.text());
    birth = to;
    agreement = to;
    bound.add(self);
    finishIfAllCommitted(to);
  }

  private void finishIfAllCommitted(Agreed to) {
    if (bound.equals(to.claims().keySet())) {
      begin(to.begun());
    }
  }

  private void begin(Begun begun) {
    persist.accept(begun.text());
    birth = begun;
    logger.info("Cluster bootstrapped with id {}", begun.id());
  }

  private static Begun idOf(Birth birth) {
    return birth instanceof Agreed agreed ? agreed.begun() : (Begun) birth;
  }

  private Verdict apart(Begun theirs) {
    return new Apart(
        ("the peer belongs to cluster %s and this node to %s: one was started on another"
                + " cluster's data directory; check both")
            .formatted(theirs.id(), idOf(birth).id()));
  }

  @Override
  public synchronized void superseded() {
    if (birth instanceof Awaited) {
      var _ = replaced();
    }
  }

  private Verdict replaced() {
    if (!replaced) {
      replaced = true;
      onReplaced.accept(
          new DirectoryRefusedException(
              "the cluster was bootstrapped with a different data directory for this node: if"
                  + " that was lost, run 'holdfast cluster heal' once and start this node "
                  + "again; to create a new cluster, give every node an empty directory"));
    }
    return new Apart(
        "the peer's cluster was bootstrapped with a different data directory for this " + "node");
  }
}

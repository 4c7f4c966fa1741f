package io.holdfast.raft.internal.engine.jraft;

import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.PeerId;
import io.holdfast.raft.internal.engine.GroupSettings;
import io.holdfast.raft.internal.engine.GroupStorage;
import io.holdfast.raft.internal.engine.LogEntryCodec;
import io.holdfast.raft.internal.engine.Member;
import io.holdfast.raft.internal.engine.PeerIds;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether this node is the only voter in every configuration it has seen. Once false, this
 * stays false. Thread-safe.
 *
 * <p>While it is true, no other node can acknowledge a write, because adding a voter requires an
 * entry in this node's log. {@link #onConfiguration} must therefore be called before an append
 * returns (guarantee G1).
 *
 * <p>It also reports the old and new voters of the latest configuration seen. After a restart, that
 * may be the snapshot's until the next leader writes its own.
 */
public final class SoleVoter {
  private final PeerId self;
  private final Consumer<Set<Member>> onVoters;
  private volatile boolean alone = true;
  private volatile Set<Member> latest = Set.of();

  SoleVoter(PeerId self, Consumer<Set<Member>> onVoters) {
    this.self = self;
    this.onVoters = onVoters;
  }

  /** Initializes from the initial voters, the latest snapshot and the log. */
  public static SoleVoter of(
      GroupSettings settings, GroupStorage storage, Consumer<Set<Member>> onVoters) {
    var sole = new SoleVoter(PeerIds.of(settings.self()), onVoters);
    sole.onConfiguration(settings.founders().stream().map(PeerIds::of).toList(), null);
    storage.snapshots().latest().ifPresent(each -> JRaftSnapshotReader.load(each, sole));
    storage
        .log()
        .forEach(
            LogEntryCodec.CONFIGURATION,
            found -> {
              LogEntry members = LogEntryCodec.entry(found);
              sole.onConfiguration(members.getPeers(), members.getOldPeers());
            });
    return sole;
  }

  /** Records a configuration. {@code before} holds the old voters during joint consensus. */
  void onConfiguration(@Nullable List<PeerId> voters, @Nullable List<PeerId> before) {
    boolean single = voters != null && voters.size() == 1 && voters.get(0).equals(self);
    if (!single || (before != null && !before.isEmpty())) {
      alone = false;
    }
    latest = members(Stream.ofNullable(voters));
    onVoters.accept(members(Stream.of(voters, before).filter(Objects::nonNull)));
  }

  private static Set<Member> members(Stream<List<PeerId>> lists) {
    return lists
        .flatMap(List::stream)
        .map(each -> Member.at(each.getEndpoint()))
        .collect(Collectors.toUnmodifiableSet());
  }

  /** Returns the new voters of the latest configuration seen. */
  Set<Member> latest() {
    return latest;
  }

  public boolean isSoleVoter() {
    return alone;
  }
}

package io.holdfast.raft.internal.engine;

import com.alipay.sofa.jraft.entity.PeerId;

/** Converts members to JRaft's peer IDs. */
public final class PeerIds {
  private PeerIds() {}

  /** Returns the ID by which JRaft and the stored log know a member. */
  public static PeerId of(Member member) {
    return new PeerId(member.endpoint(), 0);
  }
}

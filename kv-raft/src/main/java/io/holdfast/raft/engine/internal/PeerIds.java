package io.holdfast.raft.engine.internal;

import com.alipay.sofa.jraft.entity.PeerId;
import io.holdfast.raft.engine.Member;

/** Converts members to JRaft's peer IDs. */
public final class PeerIds {
  private PeerIds() {}

  /** Returns the ID by which JRaft and the stored log know a member. */
  public static PeerId of(Member member) {
    return new PeerId(member.endpoint(), 0);
  }
}

package io.holdfast.raft.link;

import com.alipay.sofa.jraft.option.NodeOptions;

/** JRaft options that carry a node's transport, since JRaft has only one RPC factory per JVM. */
public final class LinkedNodeOptions extends NodeOptions {
  private final PeerLink link;

  /** Creates options that use {@code link} to reach peers. */
  public LinkedNodeOptions(PeerLink link) {
    this.link = link;
  }

  PeerLink link() {
    return link;
  }
}

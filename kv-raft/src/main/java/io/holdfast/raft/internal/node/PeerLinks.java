package io.holdfast.raft.internal.node;

import io.holdfast.raft.ClusterOptions;
import io.holdfast.raft.PeerTls;
import io.holdfast.raft.cluster.AddressBook;
import io.holdfast.raft.engine.Member;
import io.holdfast.raft.link.Belonging;
import io.holdfast.raft.link.LinkOptions;
import io.holdfast.raft.link.LinkSecurity;
import io.holdfast.raft.link.LinkTls;
import io.holdfast.raft.link.NettyLink;
import java.net.InetSocketAddress;

/** Builds a node's peer transport. */
public final class PeerLinks {
  private PeerLinks() {}

  /** Opens a transport that listens on {@code listen} and identifies itself as {@code self}. */
  public static NettyLink open(
      ClusterOptions cluster,
      Member self,
      InetSocketAddress listen,
      AddressBook book,
      Belonging belonging) {
    LinkOptions options =
        LinkOptions.of(belonging, self.endpoint(), listen, book::find)
            .refusing(book::refusal)
            .pausesOf(cluster.electionTimeout());
    PeerTls tls = cluster.tls();
    return NettyLink.open(
        tls == null
            ? options
            : options.secured(
                new LinkSecurity(
                    LinkTls.load(tls.authorities(), tls.certificate(), tls.key(), cluster.self()),
                    book)));
  }
}

package io.holdfast.raft.internal.startup;

import io.holdfast.raft.PeerTls;
import io.holdfast.raft.internal.cluster.AddressBook;
import io.holdfast.raft.internal.engine.Member;
import io.holdfast.raft.internal.link.Belonging;
import io.holdfast.raft.internal.link.LinkOptions;
import io.holdfast.raft.internal.link.LinkSecurity;
import io.holdfast.raft.internal.link.LinkTls;
import io.holdfast.raft.internal.link.NettyLink;
import io.holdfast.raft.internal.options.ClusterOptions;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/** Builds a node's peer transport. */
public final class PeerLinks {
  private PeerLinks() {}

  /**
   * Loads the certificates for peers, or returns null if there are none.
   *
   * @throws io.holdfast.kv.InvalidArgumentException if a file is missing or invalid
   */
  public static @Nullable LinkTls loadTls(@Nullable ClusterOptions cluster) {
    if (cluster == null || cluster.tls() == null) {
      return null;
    }
    PeerTls files = cluster.tls();
    return LinkTls.load(files.authorities(), files.certificate(), files.key(), cluster.self());
  }

  /** Opens a transport that listens on {@code listen} and identifies itself as {@code self}. */
  public static NettyLink open(
      ClusterOptions cluster,
      @Nullable LinkTls tls,
      Member self,
      InetSocketAddress listen,
      AddressBook book,
      Belonging belonging) {
    LinkOptions options =
        LinkOptions.of(belonging, self.endpoint(), listen, book::find)
            .refusing(book::refusal)
            .pausesOf(cluster.electionTimeout());
    return NettyLink.open(tls == null ? options : options.secured(new LinkSecurity(tls, book)));
  }
}

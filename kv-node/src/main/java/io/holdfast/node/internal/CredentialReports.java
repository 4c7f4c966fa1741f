package io.holdfast.node.internal;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.cluster.ClusterControl;
import io.holdfast.kv.cluster.ClusterLink;
import io.holdfast.kv.cluster.NodeCredentials;
import io.holdfast.kv.store.LocalStore;
import io.holdfast.kv.watch.QuotaSource;
import io.holdfast.net.access.AccessRules;
import io.holdfast.net.extension.ClusterReply;
import io.holdfast.net.json.JsonFields;
import io.holdfast.net.server.NatsServer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reports this node's credentials, and asks the other nodes for theirs. Thread-safe. */
public final class CredentialReports {
  /** The first byte of the request. Routes use 1 to 3, and shared logins 64. */
  private static final byte KIND = 65;

  private static final int TIMEOUT_SECONDS = 1;

  private record Serving(NatsServer server, String users) {}

  private final NodeCertificates certificates;
  private final LocalStore store;
  private final @Nullable ClusterLink link;
  private final String name;
  private volatile @Nullable Serving serving;

  public CredentialReports(
      String name, NodeCertificates certificates, LocalStore store, @Nullable ClusterLink link) {
    this.name = name;
    this.certificates = certificates;
    this.store = store;
    this.link = link == null ? null : new Answering(link);
    if (this.link != null) {
      this.link.serve(
          other -> CompletableFuture.failedStage(new UnavailableException("no server is running")));
    }
  }

  /** Returns the link for the NATS server, on which this class keeps answering its own request. */
  public @Nullable ClusterLink link() {
    return link;
  }

  /** Records the rules that the server applies. */
  public void serving(NatsServer server, AccessRules rules) {
    serving = new Serving(server, rules.digest());
  }

  /** Collects the reports of the nodes that answer, by name. Never fails. */
  public CompletionStage<List<NodeCredentials>> collect() {
    var all = CompletableFuture.completedFuture(own());
    // A legacy quota means that a member may run the first release, so no peer is asked.
    if (link != null && store.view().quotaSource() != QuotaSource.LEGACY) {
      for (String peer : link.peers()) {
        all =
            all.thenCombine(
                link.send(peer, new byte[] {KIND})
                    .thenApply(body -> ClusterReply.credentials(JsonFields.parse(Bytes.wrap(body))))
                    .exceptionally(unreachableOrOlder -> List.of())
                    .completeOnTimeout(List.of(), TIMEOUT_SECONDS, TimeUnit.SECONDS),
                CredentialReports::merge);
      }
    }
    return all;
  }

  private static List<NodeCredentials> merge(
      List<NodeCredentials> some, List<NodeCredentials> more) {
    var both = new ArrayList<>(some);
    both.addAll(more);
    both.sort(Comparator.comparing(NodeCredentials::node));
    return both;
  }

  private List<NodeCredentials> own() {
    Serving now = serving;
    return List.of(
        new NodeCredentials(
            name,
            certificates.reportedEnd(false).orElse(null),
            certificates.reportedEnd(true).orElse(null),
            now == null ? "" : now.users(),
            now == null ? Map.of() : now.server().previousPasswords()));
  }

  private final class Answering implements ClusterLink {
    private final ClusterLink delegate;

    Answering(ClusterLink delegate) {
      this.delegate = delegate;
    }

    @Override
    public void serve(Function<byte[], CompletionStage<byte[]>> handler) {
      delegate.serve(
          request ->
              request.length > 0 && request[0] == KIND
                  ? CompletableFuture.completedStage(ClusterReply.ofCredentials(own()).toArray())
                  : handler.apply(request));
    }

    @Override
    public String self() {
      return delegate.self();
    }

    @Override
    public String leader() {
      return delegate.leader();
    }

    @Override
    public List<String> peers() {
      return delegate.peers();
    }

    @Override
    public ClusterControl control() {
      return delegate.control();
    }

    @Override
    public CompletableFuture<byte[]> send(String peer, byte[] request) {
      return delegate.send(peer, request);
    }
  }
}

package io.holdfast.node.internal;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.cluster.ClusterControl;
import io.holdfast.kv.internal.cluster.ClusterLink;
import io.holdfast.kv.internal.cluster.NodeCredentials;
import io.holdfast.kv.internal.cluster.NodeFinding;
import io.holdfast.kv.internal.cluster.RestartReport;
import io.holdfast.kv.internal.cluster.RestartReport.Trust;
import io.holdfast.net.access.AccessRules;
import io.holdfast.net.internal.json.JsonFields;
import io.holdfast.net.internal.wire.ClusterReply;
import io.holdfast.net.internal.wire.FindingsJson;
import io.holdfast.net.internal.wire.RestartJson;
import io.holdfast.net.server.internal.NatsServer;
import io.holdfast.net.server.internal.access.Accounts;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reports this node's credentials, links, files and findings, and asks the other nodes for theirs.
 * Thread-safe.
 */
public final class CredentialReports {
  /** The first byte of the request. Routes use 1 to 3, and shared logins 64. */
  private static final byte KIND = 65;

  /** Asks for a restart report. */
  private static final byte[] RESTART = {KIND, 1};

  /** Asks for the findings. */
  private static final byte[] FINDINGS = {KIND, 2};

  private static final int TIMEOUT_SECONDS = 1;

  /** Less than the link's own timeout, whose failure would hide that the node is late. */
  private static final int RESTART_TIMEOUT_MILLIS = 1_900;

  private record Serving(NatsServer server, String users) {}

  private final NodeCertificates certificates;
  private final RestartCheck restart;
  private final NodeFindings findings;
  private final @Nullable ClusterLink link;
  private final String name;
  private volatile @Nullable Serving serving;

  public CredentialReports(
      String name,
      NodeCertificates certificates,
      @Nullable ClusterLink link,
      RestartCheck restart,
      NodeFindings findings) {
    this.findings = findings;
    this.restart = restart;
    this.name = name;
    this.certificates = certificates;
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
    serving = new Serving(server, new Accounts(rules).digest());
  }

  /** Collects the reports of the nodes that answer, by name. Never fails. */
  public CompletionStage<List<NodeCredentials>> collect() {
    return collect(own(), new byte[] {KIND}, ClusterReply::credentials, NodeCredentials::node);
  }

  private <T> CompletionStage<List<T>> collect(
      List<T> own, byte[] request, Function<JsonFields, List<T>> read, Function<T, String> node) {
    var all = CompletableFuture.completedFuture(own);
    for (CompletableFuture<JsonFields> reply : askPeers(request).values()) {
      all =
          all.thenCombine(
              reply
                  .thenApply(read)
                  .exceptionally(unreachable -> List.of())
                  .completeOnTimeout(List.of(), TIMEOUT_SECONDS, TimeUnit.SECONDS),
              (some, more) -> merge(some, more, node));
    }
    return all;
  }

  /** Collects the findings of the nodes that answer, by name. Never fails. */
  public CompletionStage<List<NodeFinding>> collectFindings() {
    return collect(findings.current(), FINDINGS, FindingsJson::read, NodeFinding::node);
  }

  /** Returns the check of this node's links and files. */
  public RestartCheck restartCheck() {
    return restart;
  }

  /** Collects the restart reports, by name. A node that is late counts as cut off from this one. */
  public CompletionStage<List<RestartReport>> collectRestarts() {
    CompletionStage<List<RestartReport>> all = restart.report().thenApply(List::of);
    for (var reply : askPeers(RESTART).entrySet()) {
      var late = new RestartReport(reply.getKey(), List.of(name), "", Trust.NONE, Trust.NONE);
      all =
          all.thenCombine(
              reply
                  .getValue()
                  .thenApply(RestartJson::read)
                  .exceptionally(unreachable -> List.of())
                  .completeOnTimeout(List.of(late), RESTART_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS),
              (some, more) -> merge(some, more, RestartReport::node));
    }
    return all;
  }

  private Map<String, CompletableFuture<JsonFields>> askPeers(byte[] request) {
    var replies = new HashMap<String, CompletableFuture<JsonFields>>();
    if (link != null) {
      for (String peer : link.peers()) {
        replies.put(
            peer, link.send(peer, request).thenApply(body -> JsonFields.parse(Bytes.wrap(body))));
      }
    }
    return replies;
  }

  private static <T> List<T> merge(List<T> some, List<T> more, Function<T, String> node) {
    var both = new ArrayList<>(some);
    both.addAll(more);
    both.sort(Comparator.comparing(node));
    return both;
  }

  private CompletionStage<Bytes> answer(byte[] request) {
    if (Arrays.equals(request, FINDINGS)) {
      return CompletableFuture.completedStage(FindingsJson.write(findings.current()));
    }
    return Arrays.equals(request, RESTART)
        ? restart.report().thenApply(report -> RestartJson.write(List.of(report)))
        : CompletableFuture.completedStage(ClusterReply.ofCredentials(own()));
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
      delegate.serve(request ->
          request.length > 0 && request[0] == KIND
              ? answer(request).thenApply(Bytes::toArray)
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

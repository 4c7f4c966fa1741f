package io.holdfast.raft.internal.node;

import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.cluster.ClusterControl;
import io.holdfast.kv.internal.cluster.ClusterLink;
import io.holdfast.raft.internal.cluster.AddressBook;
import io.holdfast.raft.internal.cluster.ClusterLog;
import io.holdfast.raft.internal.cluster.ClusterNode;
import io.holdfast.raft.internal.engine.Member;
import io.holdfast.raft.internal.engine.PeerAnswer;
import io.holdfast.raft.internal.link.PeerLink;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Carries the requests between the nodes' servers. Both directions begin with {@link #MARK}; an
 * empty response is a failure.
 */
public final class ServerRelay implements ClusterLink {
  private static final byte MARK = PeerLink.SERVER_MESSAGE;
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final AddressBook book;
  private final ClusterLog log;
  private final ClusterControl control;
  private final ClusterComparison comparison;
  private volatile @Nullable Function<byte[], CompletionStage<byte[]>> handler;

  ServerRelay(NodeIdentity place, ClusterLog log, ClusterControl control) {
    this.book = place.book();
    this.comparison = place.comparison();
    this.log = log;
    this.control = control;
  }

  @Override
  public String self() {
    return nameOf(log.self());
  }

  @Override
  public String leader() {
    Member leader = log.leader();
    return leader == null ? "" : nameOf(leader);
  }

  @Override
  public String activeLeader() {
    Member leader = log.voters().activeLeader();
    return leader == null ? "" : nameOf(leader);
  }

  private String nameOf(Member member) {
    return book.roster()
        .node(member.number())
        .map(ClusterNode::name)
        .orElseGet(() -> log.nameOf(member));
  }

  @Override
  public List<String> peers() {
    return book.roster().nodes().stream()
        .filter(node -> node.member().number() != log.self().number())
        .map(ClusterNode::name)
        .toList();
  }

  @Override
  public ClusterControl control() {
    return control;
  }

  @Override
  public List<String> otherClusters() {
    return comparison.otherClusters();
  }

  @Override
  public CompletableFuture<byte[]> send(String peer, byte[] request) {
    var response = new Response(peer, new CompletableFuture<>());
    book.roster().nodes().stream()
        .filter(node -> node.name().equals(peer))
        .findFirst()
        .ifPresentOrElse(
            node -> log.ask(node.member(), marked(request), TIMEOUT, response),
            () -> response.notSent("it is not a member"));
    return response.future();
  }

  @Override
  public void serve(Function<byte[], CompletionStage<byte[]>> requests) {
    handler = requests;
  }

  static boolean is(byte[] bytes) {
    return bytes.length > 0 && bytes[0] == MARK;
  }

  void answer(byte[] request, Consumer<byte[]> to) {
    var server = handler;
    if (server == null) {
      to.accept(new byte[0]);
      return;
    }
    server
        .apply(Arrays.copyOfRange(request, 1, request.length))
        .whenComplete((body, failure) -> to.accept(failure == null ? marked(body) : new byte[0]));
  }

  private static byte[] marked(byte[] body) {
    return ByteBuffer.allocate(body.length + 1).put(MARK).put(body).array();
  }

  private record Response(String peer, CompletableFuture<byte[]> future) implements PeerAnswer {
    @Override
    public void answered(byte[] answer) {
      if (is(answer)) {
        future.complete(Arrays.copyOfRange(answer, 1, answer.length));
      } else {
        lost("its server did not accept the request");
      }
    }

    @Override
    public void notSent(String reason) {
      lost(reason);
    }

    @Override
    public void lost(String reason) {
      future.completeExceptionally(
          new UnavailableException("node " + peer + " is unreachable: " + reason));
    }
  }
}

package io.holdfast.raft.internal.cluster;

import io.holdfast.kv.DamagedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.raft.internal.cluster.PeerQuestion.Answer;
import io.holdfast.raft.internal.engine.Member;
import io.holdfast.raft.internal.engine.PeerAnswer;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Sends membership requests to peers. Thread-safe. */
final class PeerClient {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final ClusterLog log;

  PeerClient(ClusterLog log) {
    this.log = log;
  }

  /** Collects the health of the members that respond. Never fails. */
  CompletableFuture<Map<Member, Answer.Health>> health(Collection<Member> members) {
    var response = new ConcurrentHashMap<Member, Answer.Health>();
    return CompletableFuture.allOf(
            members.stream()
                .map(each ->
                    send(each, new PeerQuestion.GetHealth()).handle(collectInto(each, response)))
                .toArray(CompletableFuture<?>[]::new))
        .thenApply(all -> response);
  }

  private static BiFunction<@Nullable Answer, Throwable, Boolean> collectInto(
      Member member, Map<Member, Answer.Health> response) {
    return (answer, lost) ->
        answer instanceof Answer.Health health && response.put(member, health) == null;
  }

  /**
   * Sends a request. Fails as unavailable without a response, although the peer may have received
   * it.
   */
  CompletableFuture<Answer> send(Member member, PeerQuestion question) {
    var response = new CompletableFuture<Answer>();
    log.ask(
        member,
        question.encode(),
        TIMEOUT,
        new PeerAnswer() {
          @Override
          public void answered(byte[] answer) {
            try {
              response.complete(PeerQuestion.answer(answer));
            } catch (DamagedException e) {
              response.completeExceptionally(e);
            }
          }

          @Override
          public void notSent(String reason) {
            response.completeExceptionally(
                new UnavailableException(
                    "node " + log.nameOf(member) + " is unreachable: " + reason));
          }

          @Override
          public void lost(String reason) {
            response.completeExceptionally(
                new UnavailableException(
                    "node " + log.nameOf(member) + " did not answer: " + reason));
          }
        });
    return response;
  }
}

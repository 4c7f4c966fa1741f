package io.holdfast.net.extension;

import io.holdfast.kv.store.LocalStore;
import io.holdfast.net.access.Permissions;
import io.holdfast.net.extension.ExtensionSubject.Verb;
import io.holdfast.net.json.JsonBody;
import io.holdfast.net.json.JsonFields;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Whether a store has reached the {@linkplain SeenRevision revisions that a client has seen}.
 *
 * @param confirmed false if this node has not, and cannot tell whether it merely lags
 * @param behind a bucket in which the store lacks a revision even after a read barrier, or empty
 */
public record SeenCheck(boolean confirmed, String behind) {
  static final SeenCheck REACHED = new SeenCheck(true, "");
  private static final SeenCheck UNCONFIRMED = new SeenCheck(false, "");

  /** Waits for a read barrier only if this node lacks a revision. Never fails. */
  static CompletionStage<SeenCheck> of(
      LocalStore store, List<SeenRevision> seen, Permissions user) {
    List<SeenRevision> missing =
        seen.stream()
            .filter(each -> !each.isReachedBy(store.view()) && mayUse(user, each.bucket()))
            .toList();
    if (missing.isEmpty() || store.isIsolated()) {
      return CompletableFuture.completedFuture(missing.isEmpty() ? REACHED : UNCONFIRMED);
    }
    return store
        .readBarrier()
        .handle((passed, failure) ->
            failure != null
                ? UNCONFIRMED
                : missing.stream()
                    .filter(each -> !each.isReachedBy(store.view()))
                    .findFirst()
                    .map(each -> new SeenCheck(true, each.bucket()))
                    .orElse(REACHED));
  }

  /** The answer would reveal the revision of any other bucket. */
  private static boolean mayUse(Permissions user, String bucket) {
    return Stream.of(Verb.STATUS, Verb.GET, Verb.LIST, Verb.TXN)
        .anyMatch(verb -> user.mayPublish(ExtensionSubject.of(verb, bucket)));
  }

  /** Reads the result from the reply to {@code INFO}. */
  public static SeenCheck read(JsonFields reply) {
    return new SeenCheck(!reply.flag("unconfirmed"), reply.textOrEmpty("behind"));
  }

  JsonBody write(JsonBody reply) {
    return reply.optionalFlag("unconfirmed", !confirmed).optionalText("behind", behind);
  }
}

package io.holdfast.net.server.internal.extension;

import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.kv.internal.engine.table.BucketView;
import io.holdfast.kv.internal.engine.table.StoreView;
import io.holdfast.net.access.Permissions;
import io.holdfast.net.internal.wire.ExtensionSubject;
import io.holdfast.net.internal.wire.ExtensionSubject.Verb;
import io.holdfast.net.internal.wire.SeenCheck;
import io.holdfast.net.internal.wire.SeenRevision;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Compares the revisions that a client has seen with the local store. */
final class SeenChecker {
  private SeenChecker() {}

  /** Waits for a read barrier only if this node lacks a revision. Never fails. */
  static CompletionStage<SeenCheck> check(
      LocalStore store, List<SeenRevision> seen, Permissions user) {
    List<SeenRevision> missing =
        seen.stream()
            .filter(each -> !hasReached(store.view(), each) && mayUse(user, each.bucket()))
            .toList();
    if (missing.isEmpty() || store.isIsolated()) {
      return CompletableFuture.completedFuture(
          missing.isEmpty() ? SeenCheck.REACHED : SeenCheck.UNCONFIRMED);
    }
    return store
        .readBarrier()
        .handle((passed, failure) ->
            failure != null
                ? SeenCheck.UNCONFIRMED
                : missing.stream()
                    .filter(each -> !hasReached(store.view(), each))
                    .findFirst()
                    .map(each -> new SeenCheck(true, each.bucket()))
                    .orElse(SeenCheck.REACHED));
  }

  /**
   * Returns whether a store has reached a revision. It may have deleted or recreated the bucket
   * since.
   */
  private static boolean hasReached(StoreView store, SeenRevision seen) {
    BucketView now = store.bucket(seen.bucket());
    if (now == null) {
      return store.lastIncarnation() >= seen.incarnation();
    }
    long current = now.id().incarnation();
    return current > seen.incarnation()
        || (current == seen.incarnation() && now.lastRevision() >= seen.revision());
  }

  /** The answer would reveal the revision of any other bucket. */
  private static boolean mayUse(Permissions user, String bucket) {
    return Stream.of(Verb.STATUS, Verb.GET, Verb.LIST, Verb.TXN)
        .anyMatch(verb -> user.mayPublish(ExtensionSubject.of(verb, bucket)));
  }
}

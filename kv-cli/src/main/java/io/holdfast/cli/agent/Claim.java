package io.holdfast.cli.agent;

import io.holdfast.kv.internal.Durations;
import io.holdfast.locks.Group;
import io.holdfast.locks.Hold;
import io.holdfast.locks.internal.hold.HeldLock;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** What the agent keeps for a caller: a lock or a membership. */
sealed interface Claim {
  /** Returns the fencing token or the member's ID, which no other grant has. */
  String id();

  /** Returns the response fields that identify it. */
  Map<String, String> fields();

  /** Returns how long it lasts if the agent dies now, up to {@code limit}. */
  Duration safeFor(Duration limit);

  /** Completes when a renewal has settled the doubt that a suspend or a clock step causes. */
  default CompletableFuture<Void> whenCertain() {
    return CompletableFuture.completedFuture(null);
  }

  void onLost(Consumer<String> listener);

  CompletableFuture<?> release();

  record Lock(Hold hold) implements Claim {
    @Override
    public String id() {
      return hold.token().toString();
    }

    @Override
    public Map<String, String> fields() {
      return Map.of("token", id());
    }

    @Override
    public Duration safeFor(Duration limit) {
      Duration safe = hold.safeFor();
      return Durations.min(safe, limit);
    }

    @Override
    public CompletableFuture<Void> whenCertain() {
      return HeldLock.whenCertain(hold);
    }

    @Override
    public void onLost(Consumer<String> listener) {
      hold.onLost(reason -> listener.accept(reason.describe()));
    }

    @Override
    public CompletableFuture<?> release() {
      return hold.releaseAsync();
    }
  }

  /** A membership excludes nobody, and rejoins by itself after a loss. */
  record Member(Group.Membership membership) implements Claim {
    @Override
    public String id() {
      return membership.member().id();
    }

    @Override
    public Map<String, String> fields() {
      return Map.of("member", id());
    }

    @Override
    public Duration safeFor(Duration limit) {
      return limit;
    }

    @Override
    public void onLost(Consumer<String> listener) {}

    @Override
    public CompletableFuture<?> release() {
      return membership.leaveAsync();
    }
  }
}

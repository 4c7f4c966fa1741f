package io.holdfast.spring.internal.health;

import io.holdfast.election.Leadership;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.UnauthorisedException;
import io.holdfast.locks.HoldState;
import io.holdfast.locks.LeaseStatus;
import io.holdfast.locks.Locks;
import io.holdfast.spring.internal.config.LiveConfig;
import io.holdfast.spring.internal.method.ApplicationLeader;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/** Checks that the store serves a linearizable read and that no lease is at risk. */
public record StoreHealth(
    KeyValueStore store, String bucket, Locks locks, ApplicationLeader leader, LiveConfig config) {
  private static final int TIMEOUT_SECONDS = 2;

  /** A result that both Spring Boot lines can show. */
  public record Report(String status, Map<String, Object> details) {}

  public Report check() {
    var details = new LinkedHashMap<String, Object>();
    Optional<String> outage = outage();
    details.put("store", store.capabilities().description());
    outage.ifPresent(error -> details.put("error", error));
    Optional<HoldState> lease = locks.lease().map(LeaseStatus::state);
    Optional<HoldState> term = leader.term().map(Leadership::state);
    details.put("lease", describe(lease));
    details.put("leadership", describe(term));
    details.put("config", config.states());
    // A lost lease is no failure: it is replaced only when the next lock is requested.
    boolean atRisk =
        Stream.concat(lease.stream(), term.stream()).anyMatch(HoldState.AtRisk.class::isInstance);
    return new Report(outage.isPresent() || atRisk ? "DOWN" : "UP", details);
  }

  private static String describe(Optional<HoldState> state) {
    return state
        .map(now ->
            now instanceof HoldState.AtRisk
                ? "at risk"
                : now.getClass().getSimpleName().toLowerCase(Locale.ROOT))
        .orElse("none");
  }

  private Optional<String> outage() {
    try {
      store
          .bucketAsync(bucket)
          .thenCompose(found -> found.getAsync("health"))
          .toCompletableFuture()
          .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
      return Optional.empty();
    } catch (ExecutionException e) {
      Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
      // These are answers too: the application may not use locks.
      boolean answered =
          cause instanceof NotFoundException || cause instanceof UnauthorisedException;
      return answered ? Optional.empty() : Optional.of(String.valueOf(cause.getMessage()));
    } catch (TimeoutException e) {
      return Optional.of("the store did not answer within " + TIMEOUT_SECONDS + " s");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.of("the check was interrupted");
    }
  }
}

package io.holdfast.spring.internal.method;

import static io.micrometer.observation.ObservationRegistry.NOOP;

import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.internal.Futures;
import io.holdfast.locks.Hold;
import io.holdfast.locks.LockTimeoutException;
import io.holdfast.locks.Locks;
import io.holdfast.spring.internal.hold.Grant;
import io.holdfast.spring.internal.store.StartPhase;
import io.micrometer.observation.ObservationRegistry;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.util.function.SingletonSupplier;

/** Acquires the locks of annotated methods, and observes each wait. Thread-safe. */
final class LockRequests {
  private final ActiveHolds active;
  private final SingletonSupplier<Locks> locks;
  private final Supplier<ObservationRegistry> observations;

  LockRequests(ConfigurableBeanFactory beans, ActiveHolds active) {
    this.active = active;
    this.locks = SingletonSupplier.of(() -> beans.getBean(Locks.class));
    var registry = beans.getBeanProvider(ObservationRegistry.class);
    SingletonSupplier<ObservationRegistry> unique =
        SingletonSupplier.of(() -> registry.getIfUnique(() -> NOOP));
    // A registry that is created too early gets no handlers.
    this.observations = () -> StartPhase.hasPostProcessors(beans) ? unique.obtain() : NOOP;
  }

  static UnavailableException interrupted(Grant.Key key, InterruptedException cause) {
    Thread.currentThread().interrupt();
    return new UnavailableException(
        "interrupted while waiting for lock '" + key.name() + "'", cause);
  }

  /** Blocks for the lock. Returns null if the call is to be skipped. */
  @Nullable Grant acquire(LockDeclaration declared, Grant.Key key) {
    WaitObservation wait = observe(declared, key);
    try {
      Locks client = locks.obtain();
      Optional<? extends Hold> granted =
          DirectLocks.forAnnotation(() -> declared.acquire(client, key.name()));
      granted.ifPresentOrElse(wait::granted, wait::busy);
      return granted.map(hold -> own(hold, key)).orElse(null);
    } catch (InterruptedException e) {
      throw interrupted(key, e);
    } catch (RuntimeException e) {
      RuntimeException failure = withPoolAdvice(e);
      wait.failed(failure);
      throw failure;
    } finally {
      wait.stop();
    }
  }

  /** The new exception has no cause, because that would make {@code isBusy} false. */
  private static RuntimeException withPoolAdvice(RuntimeException failure) {
    if (failure instanceof LockTimeoutException timeout
        && timeout.isBusy()
        && InsideAdvice.joinable().stream().anyMatch(each -> !each.connections.isEmpty())) {
      String message =
          timeout.getMessage()
              + "; this call waited inside a transaction, and such waiters can use up the"
              + " connection pool that the holder needs: take the lock before the transaction begins";
      return new LockTimeoutException(
          message, timeout.lock(), timeout.timeout(), null, timeout.holder().orElse(null));
    }
    return failure;
  }

  /** Cancelling the future withdraws the request, and releases a grant that raced with it. */
  CompletableFuture<Grant> acquireAsync(LockDeclaration declared, Grant.Key key) {
    Locks client = locks.obtain();
    CompletableFuture<? extends Hold> request =
        DirectLocks.forAnnotation(() -> declared.acquireAsync(client, key.name()));
    WaitObservation wait = observe(declared, key);
    var granted = new CompletableFuture<Grant>();
    Futures.whenDone(granted, () -> request.cancel(false));
    var _ =
        request.whenComplete((hold, error) -> {
          if (error != null) {
            wait.failed(Waiting.causeOf(error));
            wait.stop();
            granted.completeExceptionally(Waiting.causeOf(error));
            return;
          }
          wait.granted(hold);
          wait.stop();
          Grant grant = own(hold, key);
          if (!granted.complete(grant)) {
            grant.exitInBackground();
          }
        });
    return granted;
  }

  private Grant own(Hold hold, Grant.Key key) {
    active.add(hold);
    return Grant.owning(hold, key);
  }

  private WaitObservation observe(LockDeclaration declared, Grant.Key key) {
    return new WaitObservation(observations.get(), declared.annotation().name(), key.name());
  }
}

package io.holdfast.spring;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.locks.Locks;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import reactor.core.publisher.Mono;

@Timeout(60)
@Tag("G48")
@Tag("extended")
class CancelledMonoTest {
  static class Exports {
    @DistributedLock("export")
    public Mono<Void> export(CompletableFuture<Void> started, CompletableFuture<Void> work) {
      started.complete(null);
      return Mono.fromFuture(work);
    }
  }

  @Test
  void shouldKeepTheLockOfACancelledMonoBeyondALeaseUntilItsWorkEnds() throws Exception {
    try (var context =
        Applications.start(Exports.class, Applications.MEMORY, "holdfast.lease-ttl=2s")) {
      Locks locks = context.getBean(Locks.class);
      var started = new CompletableFuture<Void>();
      var work = new CompletableFuture<Void>();
      var subscription = context.getBean(Exports.class).export(started, work).subscribe();
      started.get();
      subscription.dispose();

      assertTrue(locks.mutex("export").tryAcquire(Duration.ofSeconds(3)).isEmpty());
      assertFalse(work.isCancelled());
      work.complete(null);
      locks.mutex("export").acquire(Duration.ofSeconds(20)).close();
    }
  }
}

package registry;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.springframework.integration.jdbc.lock.JdbcLockRegistry;
import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.integration.support.locks.ExpirableLockRegistry;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.integration.support.locks.RenewableLockRegistry;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.stereotype.Component;

/** The types that a service injects on Spring Boot 4. */
@Component
record Registries(
    LockRegistry<DistributedLock> plain,
    ExpirableLockRegistry<DistributedLock> expirable,
    RenewableLockRegistry<DistributedLock> renewable) {
  void useTimesToLive() throws InterruptedException {
    DistributedLock lock = plain.obtain("report");
    lock.lock(Duration.ofMinutes(1));
    lock.unlock();

    RegistryService.check(
        lock.tryLock(Duration.ofSeconds(5), Duration.ofSeconds(2)), "the lock is free");
    Runnable renewal = () -> renewable.renewLock("report", Duration.ofMinutes(1));
    if (renewable instanceof JdbcLockRegistry) {
      renewal.run(); // Unlike Redis's registry and Holdfast's, it renews only on the holding thread.
    } else {
      CompletableFuture.runAsync(renewal).join();
      keepWithARenewalScheduler();
    }
    Thread.sleep(2_500);
    // Throws if the first TTL still applied.
    lock.unlock();
  }

  private void keepWithARenewalScheduler() throws InterruptedException {
    renewable.setRenewalTaskScheduler(new ThreadPoolTaskScheduler());
    DistributedLock renewed = plain.obtain("import");
    renewed.lock(Duration.ofSeconds(1));
    renewable.setRenewalTaskScheduler(null);
    Thread.sleep(2_500);
    // Throws if the TTL applied.
    renewed.unlock();
  }
}

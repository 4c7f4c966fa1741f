package registry;

import java.time.Duration;
import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.integration.support.locks.ExpirableLockRegistry;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.integration.support.locks.RenewableLockRegistry;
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
    renewable.renewLock("report", Duration.ofMinutes(1));
    Thread.sleep(2_500);
    // Throws if the first TTL still applied.
    lock.unlock();
  }
}

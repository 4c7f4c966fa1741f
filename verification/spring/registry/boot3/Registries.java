package registry;

import org.springframework.integration.support.locks.ExpirableLockRegistry;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.integration.support.locks.RenewableLockRegistry;
import org.springframework.stereotype.Component;

/** The types that a service injects on Spring Boot 3.5. */
@Component
record Registries(
    LockRegistry plain, ExpirableLockRegistry expirable, RenewableLockRegistry renewable) {
  /** Spring Integration 6 has no TTL for a single lock. */
  void useTimesToLive() {}
}

package io.holdfast.spring.internal.method;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Warns of entities that Hibernate loaded before a lock. It returns those same objects under the
 * lock, so an update overwrites newer data. Uses reflection because JPA is optional. Thread-safe.
 */
final class LoadedEntities {
  private static final Logger log = LoggerFactory.getLogger(LoadedEntities.class);

  private final Set<Method> warned = ConcurrentHashMap.newKeySet();

  void warnIfAny(Method method) {
    if (!warned.contains(method)
        && TransactionSynchronizationManager.getResourceMap().values().stream()
            .anyMatch(LoadedEntities::hasEntities)
        && warned.add(method)) {
      log.warn(
          "JPA entities were loaded before the lock of {}. The method gets those stale objects, and"
              + " can lose updates despite the lock and the fence. Set spring.jpa.open-in-view=false"
              + " and take the lock before the transaction begins, or refresh the entities under the lock",
          method);
    }
  }

  private static boolean hasEntities(Object resource) {
    if (!resource.getClass().getName().startsWith("org.springframework.orm.")) {
      return false;
    }
    try {
      Object value = resource;
      for (String getter : List.of("getEntityManager", "getStatistics", "getEntityCount")) {
        value = value.getClass().getMethod(getter).invoke(value);
      }
      return (Integer) value > 0;
    } catch (ReflectiveOperationException otherProvider) {
      return false;
    }
  }
}

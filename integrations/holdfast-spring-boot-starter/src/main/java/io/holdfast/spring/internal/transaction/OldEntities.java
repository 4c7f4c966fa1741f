package io.holdfast.spring.internal.transaction;

import java.lang.reflect.Method;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.hibernate.LockMode;
import org.hibernate.Session;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SessionImplementor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns of entities that Hibernate loaded before a lock, and would return again under it. Nothing
 * tells for certain that such an entity is out of date, so no call is refused.
 */
public final class OldEntities {
  private static final Logger log = LoggerFactory.getLogger(OldEntities.class);
  private static final Set<Method> WARNED = ConcurrentHashMap.newKeySet();

  private OldEntities() {}

  /** Warns once for each method. */
  public static void warn(Method method) {
    if (WARNED.contains(method)) {
      return;
    }
    var names = new TreeSet<String>();
    for (Session session : FlushCheck.sessions()) {
      var context = session.unwrap(SessionImplementor.class).getPersistenceContext();
      for (var managed : context.reentrantSafeEntityEntries()) {
        EntityEntry entry = managed.getValue();
        // A read-only entity has no loaded state. A version or a row lock protects an entity.
        if (entry.getLoadedState() != null
            && entry.isExistsInDatabase()
            && !entry.getPersister().isVersioned()
            && entry.getLockMode().lessThan(LockMode.PESSIMISTIC_READ)) {
          names.add(entry.getEntityName());
        }
      }
    }
    if (!names.isEmpty() && WARNED.add(method)) {
      log.warn(
          "The lock of {} was taken after Hibernate had loaded {}. If the method changes such an"
              + " entity, it can overwrite a newer row. Load or refresh the entity under the lock, or"
              + " give it a @Version; with open-in-view, set spring.jpa.open-in-view=false",
          method,
          names);
    }
  }
}

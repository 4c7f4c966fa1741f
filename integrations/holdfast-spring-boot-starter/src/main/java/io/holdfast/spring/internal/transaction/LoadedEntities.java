package io.holdfast.spring.internal.transaction;

import jakarta.persistence.EntityManager;
import java.util.ArrayList;
import java.util.List;
import org.hibernate.FlushMode;
import org.hibernate.Session;
import org.hibernate.engine.spi.SessionImplementor;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Watches the entities that Hibernate loaded before a lock. It returns those same objects under the
 * lock, so changing one would overwrite newer data. Confined to the sessions' thread.
 */
public final class LoadedEntities {
  private final List<StaleEntityCheck.Watch> watches = new ArrayList<>();

  private LoadedEntities() {}

  /** Starts watching the entities that this thread's sessions have now. */
  public static LoadedEntities watch(String lock) {
    var loaded = new LoadedEntities();
    for (SessionImplementor session : sessions()) {
      if (session.getStatistics().getEntityCount() > 0) {
        loaded.watches.add(StaleEntityCheck.of(session).watch(lock));
      }
    }
    return loaded;
  }

  /**
   * Stops watching, and throws if a changed entity is stale. The watch then remains, so that the
   * change is not flushed even if the caller catches the exception.
   */
  public void finish() {
    watches.forEach(StaleEntityCheck.Watch::finish);
  }

  /** Returns whether a session leaves flushing to the application. */
  static boolean isFlushedManually() {
    return sessions().stream()
        .map(Session.class::cast)
        .anyMatch(each -> each.getHibernateFlushMode() == FlushMode.MANUAL);
  }

  private static List<SessionImplementor> sessions() {
    var sessions = new ArrayList<SessionImplementor>();
    for (Object resource : TransactionSynchronizationManager.getResourceMap().values()) {
      if (resource instanceof EntityManagerHolder holder
          && holder.getEntityManager() instanceof Session) {
        EntityManager manager = holder.getEntityManager();
        if (manager.isOpen()) {
          sessions.add(manager.unwrap(SessionImplementor.class));
        }
      }
    }
    return sessions;
  }
}

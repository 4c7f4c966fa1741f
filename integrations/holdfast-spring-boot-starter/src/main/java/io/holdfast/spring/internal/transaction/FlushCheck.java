package io.holdfast.spring.internal.transaction;

import io.holdfast.spring.internal.hold.Grant;
import jakarta.persistence.PersistenceException;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.hibernate.LockMode;
import org.hibernate.Session;
import org.hibernate.SessionEventListener;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.engine.spi.Status;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Surrounds the flushes of a Hibernate session, and causes none. Under a lock, Hibernate returns
 * the entities that it loaded before, so writing one could overwrite newer data. The flush within a
 * commit comes after Spring's last callback, and can wait until the lock is lost.
 */
@SuppressWarnings("serial") // Hibernate serializes neither listeners nor properties.
public final class FlushCheck implements SessionEventListener {
  private static final String PROPERTY = FlushCheck.class.getName();

  private final transient SessionImplementor session;

  /** An entity is known by the array of its loaded state, which a refresh or a flush replaces. */
  private final transient IdentityHashMap<Object[], Grant> loadedBefore = new IdentityHashMap<>();

  private FlushCheck(SessionImplementor session) {
    this.session = session;
    session.setProperty(PROPERTY, this);
    session.addEventListeners(this);
  }

  /** Gives each session of this thread a check, but only one, because it cannot be removed. */
  static List<FlushCheck> install() {
    var checks = new ArrayList<FlushCheck>();
    for (Object resource : TransactionSynchronizationManager.getResourceMap().values()) {
      if (resource instanceof EntityManagerHolder holder
          && holder.getEntityManager() instanceof Session session
          && session.isOpen()) {
        checks.add(
            session.getProperties().get(PROPERTY) instanceof FlushCheck existing
                ? existing
                : new FlushCheck(session.unwrap(SessionImplementor.class)));
      }
    }
    return checks;
  }

  /** Watches the entities that this thread's sessions have now, until the lock is released. */
  public static void watch(Grant lock) {
    for (FlushCheck check : install()) {
      for (var managed : check.entities()) {
        EntityEntry entry = managed.getValue();
        // A version or a row lock already protects an entity.
        if (entry.getLoadedState() != null
            && entry.isExistsInDatabase()
            && !entry.getPersister().isVersioned()
            && entry.getLockMode().lessThan(LockMode.PESSIMISTIC_READ)) {
          check.loadedBefore.putIfAbsent(entry.getLoadedState(), lock);
        }
      }
    }
  }

  private Map.Entry<Object, EntityEntry>[] entities() {
    loadedBefore.values().removeIf(lock -> lock.idle().isDone());
    return session.getPersistenceContext().reentrantSafeEntityEntries();
  }

  @Override
  public void partialFlushStart() {
    if (loadedBefore.isEmpty()) {
      return;
    }
    for (var managed : entities()) {
      Object entity = managed.getKey();
      EntityEntry entry = managed.getValue();
      Object[] loaded = entry.getLoadedState();
      Grant lock = loadedBefore.get(loaded);
      if (lock == null || entry.getStatus() != Status.MANAGED) {
        continue;
      }
      EntityPersister persister = entry.getPersister();
      int[] dirty = persister.findDirty(persister.getValues(entity), loaded, entity, session);
      if (dirty == null) {
        continue;
      }
      if (new EntityValues(session).overwritesChange(entity, entry, dirty)) {
        throw new OptimisticLockingFailureException(
            ("cannot change %s %s under lock '%s': it was loaded before the lock, and its row has"
                    + " changed since. Load or refresh it under the lock; with open-in-view, set"
                    + " spring.jpa.open-in-view=false")
                .formatted(persister.getEntityName(), entry.getId(), lock.name()));
      }
      loadedBefore.remove(loaded);
    }
  }

  @Override
  public void flushStart() {
    report(committing(), this::partialFlushStart);
  }

  @Override
  public void flushEnd(int entities, int collections) {
    ThreadTransaction committing = committing();
    if (committing != null && committing.refusal == null) {
      report(committing, committing.guard::awaitCommit);
    }
  }

  private static @Nullable ThreadTransaction committing() {
    return ThreadTransaction.all().stream()
        .limit(1)
        .filter(each -> each.guard.isCommitting() && !each.finished)
        .findFirst()
        .orElse(null);
  }

  /** For any other type of exception, Spring would not know that the commit has rolled back. */
  private static void report(@Nullable ThreadTransaction committing, Runnable check) {
    try {
      check.run();
    } catch (RuntimeException e) {
      if (committing == null) {
        throw e;
      }
      committing.refusal = e;
      throw new PersistenceException(e);
    }
  }
}

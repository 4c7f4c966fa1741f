package io.holdfast.spring.internal.transaction;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.hibernate.CacheMode;
import org.hibernate.FlushMode;
import org.hibernate.Hibernate;
import org.hibernate.LockMode;
import org.hibernate.Session;
import org.hibernate.SessionEventListener;
import org.hibernate.annotations.DynamicUpdate;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.engine.spi.Status;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.OptimisticLockingFailureException;

/**
 * Compares a watched entity with its row before a change to it is flushed. An entity is known by
 * the array of its loaded state, which a refresh or a flush replaces. Confined to its session.
 */
@SuppressWarnings(
    "serial") // Hibernate requires the type, but serializes neither listeners nor properties.
final class StaleEntityCheck implements SessionEventListener {
  private static final String PROPERTY = StaleEntityCheck.class.getName();

  private final transient SessionImplementor session;
  private final transient List<Watch> watches = new ArrayList<>();

  private StaleEntityCheck(SessionImplementor session) {
    this.session = session;
  }

  /** Returns the session's check. There is only one, because a listener cannot be removed. */
  static StaleEntityCheck of(SessionImplementor session) {
    if (session.getProperties().get(PROPERTY) instanceof StaleEntityCheck existing) {
      return existing;
    }
    var check = new StaleEntityCheck(session);
    session.setProperty(PROPERTY, check);
    session.addEventListeners(check);
    return check;
  }

  Watch watch(String lock) {
    var watch = new Watch(lock);
    for (var managed : session.getPersistenceContext().reentrantSafeEntityEntries()) {
      EntityEntry entry = managed.getValue();
      // A version or a row lock already protects an entity.
      if (entry.getLoadedState() != null
          && entry.isExistsInDatabase()
          && !entry.getPersister().isVersioned()
          && entry.getLockMode().lessThan(LockMode.PESSIMISTIC_READ)) {
        watch.states.add(entry.getLoadedState());
      }
    }
    watches.add(watch);
    return watch;
  }

  @Override
  public void flushStart() {
    watches.forEach(Watch::verify);
  }

  @Override
  public void partialFlushStart() {
    watches.forEach(Watch::verify);
  }

  /** The entities that were loaded before one lock. */
  final class Watch {
    private final String lock;
    private final Set<Object[]> states = Collections.newSetFromMap(new IdentityHashMap<>());

    private Watch(String lock) {
      this.lock = lock;
    }

    void finish() {
      if (session.isOpen()) {
        verify();
      }
      watches.remove(this);
    }

    private void verify() {
      for (var managed : session.getPersistenceContext().reentrantSafeEntityEntries()) {
        EntityEntry entry = managed.getValue();
        if (entry.getStatus() == Status.MANAGED && states.contains(entry.getLoadedState())) {
          verify(managed.getKey(), entry);
        }
      }
    }

    private void verify(Object entity, EntityEntry entry) {
      EntityPersister persister = entry.getPersister();
      Object[] loaded = entry.getLoadedState();
      int[] changed = persister.findDirty(persister.getValues(entity), loaded, entity, session);
      if (changed == null) {
        return;
      }
      Object[] row = read(entry);
      var values = new EntityValues(session.getSessionFactory().getPersistenceUnitUtil());
      IntStream written =
          entity.getClass().isAnnotationPresent(DynamicUpdate.class)
              ? Arrays.stream(changed)
              : IntStream.range(0, loaded.length);
      if (row != null
          && written
              .filter(i -> persister.getPropertyUpdateability()[i])
              .anyMatch(i -> values.differ(persister.getPropertyTypes()[i], row[i], loaded[i]))) {
        throw new OptimisticLockingFailureException(
            ("cannot change %s %s under lock '%s': it was loaded before the lock, and its row has"
                    + " changed since. Load or refresh it under the lock; with open-in-view, set"
                    + " spring.jpa.open-in-view=false")
                .formatted(persister.getEntityName(), entry.getId(), lock));
      }
      states.remove(loaded);
    }
  }

  /** Reads an entity's row through a second session in the same transaction. */
  private Object @Nullable [] read(EntityEntry entry) {
    try (Session other = ((Session) session).sessionWithOptions().connection().openSession()) {
      other.setCacheMode(CacheMode.IGNORE);
      other.setHibernateFlushMode(FlushMode.MANUAL);
      Object stored = other.find(entry.getPersister().getMappedClass(), entry.getId());
      EntityEntry fresh =
          stored == null
              ? null
              : other
                  .unwrap(SessionImplementor.class)
                  .getPersistenceContext()
                  .getEntry(Hibernate.unproxy(stored));
      return fresh == null ? null : fresh.getLoadedState();
    }
  }
}

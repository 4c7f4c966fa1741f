package io.holdfast.spring.internal.transaction;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.time.temporal.Temporal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Date;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.hibernate.LockMode;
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
      Object[] row = persister.getDatabaseSnapshot(entry.getId(), session);
      int[] differing = row == null ? null : persister.findModified(row, loaded, entity, session);
      boolean writesAllColumns = !entity.getClass().isAnnotationPresent(DynamicUpdate.class);
      if (differing != null
          && Arrays.stream(differing)
              .filter(
                  column ->
                      writesAllColumns || Arrays.stream(changed).anyMatch(each -> each == column))
              .anyMatch(column -> !isSameTime(row[column], loaded[column]))) {
        throw new OptimisticLockingFailureException(
            ("cannot change %s %s under lock '%s': it was loaded before the lock, and its row has"
                    + " changed since. Load or refresh it under the lock; with open-in-view, set"
                    + " spring.jpa.open-in-view=false")
                .formatted(persister.getEntityName(), entry.getId(), lock));
      }
      states.remove(loaded);
    }
  }

  /** A column may have rounded a time that this session wrote. */
  @SuppressWarnings("JavaUtilDate") // An entity may use that type.
  private static boolean isSameTime(@Nullable Object stored, @Nullable Object loaded) {
    if (stored instanceof Date first && loaded instanceof Date second) {
      return Math.abs(first.getTime() - second.getTime()) < 1_000;
    }
    return stored instanceof Temporal first
        && loaded instanceof Temporal second
        && first.isSupported(ChronoUnit.SECONDS)
        && Duration.between(first, second).abs().toSeconds() == 0;
  }
}

package io.holdfast.spring.internal.transaction;

import static org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer.UNFETCHED_PROPERTY;

import io.holdfast.kv.internal.logging.Log;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInvocation;
import org.hibernate.LockMode;
import org.hibernate.Session;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SessionImplementor;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Warns, once for each method, of entities that Hibernate reads before a lock or writes after it.
 * Nothing tells for certain that an update is lost, so no call is refused. An instance follows one
 * call.
 */
public final class OldEntities {
  private static final Log log = Log.of(OldEntities.class);
  private static final Set<Method> WARNED = ConcurrentHashMap.newKeySet();

  /** Bounds the cost for a batch that calls a locked method for each of its entities. */
  private static final int LARGE_SESSION = 100;

  private static final int MAX_LARGE_CHECKS = 10;
  private static final Map<Method, Long> LARGE_CHECKS = new ConcurrentHashMap<>();
  private static final String ATTRIBUTE = OldEntities.class.getName();
  private static final String READ_BEFORE =
      "The lock of {} was taken after Hibernate had loaded {}. If the method changes such an"
          + " entity, it can overwrite a newer row. Load or refresh the entity under the lock, or"
          + " give it a @Version; with open-in-view, set spring.jpa.open-in-view=false";
  private static final String WRITTEN_AFTER =
      "The lock of {} ends before Hibernate writes its changes to {}. Such an entity belongs to a"
          + " suspended transaction or to open-in-view, and can overwrite a newer row. Load and"
          + " change the entity in the method's own transaction, lock the caller, or give the"
          + " entity a @Version";

  private record Property(EntityEntry entry, int index) {
    boolean isSame(@Nullable Object one, @Nullable Object other) {
      // The marker of a lazy property that was never read is not of the property's type.
      return one != UNFETCHED_PROPERTY
          && entry.getPersister().getPropertyTypes()[index].isSame(one, other);
    }
  }

  private final Method method;
  private final Thread thread = Thread.currentThread();

  /** The caller's sessions, with the names of the entities that each had before the lock. */
  private final IdentityHashMap<Session, List<String>> sessions = new IdentityHashMap<>();

  /** The caller's own changes, for which the method is not blamed. */
  private final Map<Property, @Nullable Object> earlier = new HashMap<>();

  private OldEntities(Method method) {
    this.method = method;
  }

  /** Notes the caller's sessions when a lock is taken, before the method can suspend them. */
  public static void note(Method method, MethodInvocation invocation) {
    if (!WARNED.contains(method) && invocation instanceof ProxyMethodInvocation call) {
      var check = new OldEntities(method);
      check.attempt(check::findSessions);
      call.setUserAttribute(ATTRIBUTE, check);
    }
  }

  /** Runs the method, inside its transaction, and checks the sessions that were noted for it. */
  public static @Nullable Object proceed(MethodInvocation invocation) throws Throwable {
    if (!(invocation instanceof ProxyMethodInvocation call
        && call.getUserAttribute(ATTRIBUTE) instanceof OldEntities check)) {
      return invocation.proceed();
    }
    check.attempt(check::beforeMethod);
    try {
      return invocation.proceed();
    } finally {
      check.attempt(check::afterMethod);
    }
  }

  private void attempt(Runnable step) {
    try {
      // Other advice can move the method to a thread that must not use the sessions.
      if (thread.equals(Thread.currentThread())) {
        step.run();
      }
    } catch (RuntimeException | LinkageError e) {
      sessions.clear();
      log.debug("Cannot check the entities of {}", method, e);
    }
  }

  private void findSessions() {
    var resources = new HashSet<>(TransactionSynchronizationManager.getResourceMap().values());
    // A transaction that is suspended already has unbound its session.
    ThreadTransaction.all().forEach(each -> resources.add(each.resource));
    for (Session session : FlushCheck.sessions(resources)) {
      if (session.getStatistics().getEntityCount() < LARGE_SESSION
          || LARGE_CHECKS.merge(method, 1L, Long::sum) <= MAX_LARGE_CHECKS) {
        sessions.put(session, unprotected(session).map(e -> e.getValue().getEntityName()).toList());
      }
    }
  }

  private void beforeMethod() {
    for (Session active : FlushCheck.sessions()) {
      warn(READ_BEFORE, sessions.getOrDefault(active, List.of()).stream());
      // Its transaction keeps the lock until the changes are written.
      if (active.unwrap(SessionImplementor.class).isTransactionInProgress()) {
        sessions.remove(active);
      }
    }
    earlier.putAll(unwritten());
  }

  private void afterMethod() {
    var changes = unwritten();
    changes
        .keySet()
        .removeIf(
            each -> earlier.containsKey(each) && each.isSame(earlier.get(each), changes.get(each)));
    warn(WRITTEN_AFTER, changes.keySet().stream().map(each -> each.entry().getEntityName()));
  }

  /** Compares values in memory, because Hibernate's dirty check can cascade and query. */
  private Map<Property, @Nullable Object> unwritten() {
    var changes = new HashMap<Property, @Nullable Object>();
    for (var managed : sessions.keySet().stream().flatMap(OldEntities::unprotected).toList()) {
      EntityEntry entry = managed.getValue();
      Object[] loaded = entry.getLoadedState();
      Object[] values = entry.getPersister().getValues(managed.getKey());
      for (int i = 0; i < values.length; i++) {
        var property = new Property(entry, i);
        if (values[i] == loaded[i]
            ? values[i] instanceof PersistentCollection<?> collection && collection.isDirty()
            : entry.getPersister().getPropertyCheckability()[i]
                && !property.isSame(loaded[i], values[i])) {
          changes.put(property, values[i]);
        }
      }
    }
    return changes;
  }

  private static Stream<Map.Entry<Object, EntityEntry>> unprotected(Session session) {
    var context = session.unwrap(SessionImplementor.class).getPersistenceContext();
    return Stream.of(context.reentrantSafeEntityEntries())
        .filter(managed -> isUnprotected(managed.getValue()));
  }

  /** A read-only entity has no loaded state. A version or a row lock protects an entity. */
  private static boolean isUnprotected(EntityEntry entry) {
    return entry.getLoadedState() != null
        && entry.isExistsInDatabase()
        && !entry.getPersister().isVersioned()
        && entry.getLockMode().lessThan(LockMode.PESSIMISTIC_READ);
  }

  private void warn(String message, Stream<String> entities) {
    var names = new TreeSet<>(entities.toList());
    if (!names.isEmpty() && WARNED.add(method)) {
      log.warn(message, method, names);
    }
  }
}

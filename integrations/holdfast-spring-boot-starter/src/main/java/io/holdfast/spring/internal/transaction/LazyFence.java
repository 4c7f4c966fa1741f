package io.holdfast.spring.internal.transaction;

import io.holdfast.spring.internal.hold.Libraries;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.hibernate.SessionEventListener;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.ConnectionProxy;
import org.springframework.util.ReflectionUtils;

/**
 * Postpones the fences of a lazy connection until its first use. A fence's own statement would open
 * it, and a routing data source may get its key only later. Confined to the transaction's thread.
 */
final class LazyFence implements InvocationHandler {
  /** The methods that Spring's lazy connection answers by itself. */
  private static final Set<String> LAZY =
      Set.of(
          "toString",
          "hashCode",
          "isClosed",
          "close",
          "commit",
          "rollback",
          "getAutoCommit",
          "setAutoCommit",
          "isReadOnly",
          "setReadOnly",
          "getTransactionIsolation",
          "setTransactionIsolation",
          "getHoldability",
          "setHoldability",
          "getWarnings",
          "clearWarnings",
          "setCatalog",
          "setSchema");

  private final ThreadTransaction transaction;
  private final Connection lazy;
  private final String lock;
  private final List<Runnable> postponed = new ArrayList<>();
  private @Nullable RuntimeException failure;

  private LazyFence(ThreadTransaction transaction, Connection lazy, String lock) {
    this.transaction = transaction;
    this.lazy = lazy;
    this.lock = lock;
  }

  /** Any other question would open the connection. */
  static boolean isUnopened(Connection connection) {
    return connection instanceof ConnectionProxy
        && connection.toString().startsWith("Lazy Connection proxy");
  }

  /** Returns false if the connection is open, or if its first use would go unnoticed. */
  @SuppressWarnings("ReferenceEquality")
  static boolean tryPostpone(
      ThreadTransaction transaction, ConnectionHolder holder, String lock, Runnable fence) {
    Connection connection = holder.getConnection();
    if (!isUnopened(connection)) {
      return false;
    }
    if (Proxy.isProxyClass(connection.getClass())
        && Proxy.getInvocationHandler(connection) instanceof LazyFence earlier
        && earlier.transaction == transaction) {
      return earlier.postponed.add(fence);
    }
    var handler = new LazyFence(transaction, connection, lock);
    boolean plainJdbc =
        transaction.resource == null
            ? !Libraries.HIBERNATE || FlushCheck.sessions().isEmpty()
            : transaction.resource == holder;
    if (!plainJdbc && !(Libraries.HIBERNATE && FirstStatement.watch(handler))) {
      return false;
    }
    handler.replaceConnectionOf(holder);
    transaction.guard.checkBeforeCommit(handler::checkCommit);
    return handler.postponed.add(fence);
  }

  /** Spring lets only its transaction managers set a holder's connection. */
  private void replaceConnectionOf(ConnectionHolder holder) {
    Method setter =
        Objects.requireNonNull(
            ReflectionUtils.findMethod(ConnectionHolder.class, "setConnection", Connection.class));
    ReflectionUtils.makeAccessible(setter);
    Object proxy =
        Proxy.newProxyInstance(
            ConnectionProxy.class.getClassLoader(), new Class<?>[] {ConnectionProxy.class}, this);
    ReflectionUtils.invokeMethod(setter, holder, proxy);
  }

  @Override
  @SuppressWarnings("ReferenceEquality")
  public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
    if (method.getName().equals("equals")) {
      return arguments[0] == proxy || arguments[0] == lazy;
    }
    if (!LAZY.contains(method.getName())) {
      beforeUse();
    }
    try {
      return method.invoke(lazy, arguments);
    } catch (InvocationTargetException thrown) {
      throw thrown.getTargetException();
    }
  }

  /** The application may catch a fence's failure, so that is thrown again for each later use. */
  private void beforeUse() {
    if (transaction.finished) {
      return;
    }
    if (failure != null) {
      throw failure;
    }
    // The fences use this connection too.
    var fences = List.copyOf(postponed);
    postponed.clear();
    try {
      fences.forEach(Runnable::run);
    } catch (RuntimeException e) {
      failure = e;
      throw e;
    }
  }

  private void checkCommit() {
    if (failure != null) {
      throw failure;
    }
    if (!postponed.isEmpty() && !isUnopened(lazy)) {
      throw new IllegalStateException(
          ("cannot commit under '%s': the transaction's lazy connection was used before its fence,"
                  + " through an earlier reference or Hibernate's doWork. Run a query first")
              .formatted(lock));
    }
  }

  /** Hibernate has its own reference to the connection. */
  @SuppressWarnings("serial") // Hibernate does not serialize listeners.
  private record FirstStatement(LazyFence fence) implements SessionEventListener {
    static boolean watch(LazyFence fence) {
      var sessions = FlushCheck.sessions(Collections.singleton(fence.transaction.resource));
      sessions.forEach(session -> session.addEventListeners(new FirstStatement(fence)));
      return !sessions.isEmpty();
    }

    @Override
    public void jdbcPrepareStatementStart() {
      fence.beforeUse();
    }
  }
}

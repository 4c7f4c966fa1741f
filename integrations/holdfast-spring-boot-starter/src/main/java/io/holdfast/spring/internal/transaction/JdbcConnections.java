package io.holdfast.spring.internal.transaction;

import io.holdfast.spring.internal.hold.Libraries;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.JdbcTransactionObjectSupport;
import org.springframework.transaction.NoTransactionException;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Relates this thread's JDBC connections to its transactions, without opening any. */
public final class JdbcConnections {
  private JdbcConnections() {}

  /** Returns the connections with their data sources. */
  static Map<ConnectionHolder, Object> bound() {
    var connections = new HashMap<ConnectionHolder, Object>();
    TransactionSynchronizationManager.getResourceMap()
        .forEach(
            (database, resource) -> {
              if (resource instanceof ConnectionHolder holder
                  && holder.getConnectionHandle() != null) {
                connections.put(holder, database);
              }
            });
    return connections;
  }

  /** Returns the connections that belong to no known transaction. */
  static List<ConnectionHolder> unknown() {
    var connections = bound().keySet();
    ThreadTransaction.all().stream()
        .filter(each -> each.execution != null || !each.finished)
        .forEach(each -> each.guard.connections.forEach(connections::remove));
    return List.copyOf(connections);
  }

  /** Returns the connection of a JDBC or JPA transaction, or else none. */
  static List<ConnectionHolder> of(@Nullable TransactionExecution execution) {
    return state(execution) instanceof JdbcTransactionObjectSupport jdbc
            && jdbc.hasConnectionHolder()
        ? List.of(jdbc.getConnectionHolder())
        : List.of();
  }

  static boolean isPlainJdbc(@Nullable TransactionExecution execution) {
    Object state = state(execution);
    return state != null && state.getClass().getNestHost() == DataSourceTransactionManager.class;
  }

  private static @Nullable Object state(@Nullable TransactionExecution execution) {
    return execution instanceof DefaultTransactionStatus status && status.hasTransaction()
        ? status.getTransaction()
        : null;
  }

  /** Returns the transaction of the innermost {@code @Transactional} method. */
  static @Nullable TransactionExecution declared() {
    try {
      return TransactionAspectSupport.currentTransactionStatus();
    } catch (NoTransactionException none) {
      return null;
    }
  }

  /** Fails if the method has joined a transaction whose end would go unnoticed. */
  public static void requireKnown(String lock) {
    List<ConnectionHolder> unknown = unknown();
    TransactionExecution declared = unknown.isEmpty() ? null : declared();
    if (declared != null
        && !declared.isNewTransaction()
        && isPlainJdbc(declared)
        && unknown.containsAll(of(declared))) {
      throw new IllegalStateException(
          ("cannot keep lock '%s' until the caller's transaction ends: make that transaction's"
                  + " manager a bean, or use REQUIRES_NEW")
              .formatted(lock));
    }
  }

  /** Asking a connection for its database or its isolation could open it. */
  public static void warnOfSnapshot(String lock) {
    if (Libraries.MYSQL_DRIVER
        && ThreadTransaction.joinable().stream().anyMatch(each -> !each.connections.isEmpty())) {
      MySql.warnOfSnapshot(
          lock,
          TransactionSynchronizationManager.getCurrentTransactionIsolationLevel(),
          TransactionSynchronizationManager.isCurrentTransactionReadOnly());
    }
  }
}

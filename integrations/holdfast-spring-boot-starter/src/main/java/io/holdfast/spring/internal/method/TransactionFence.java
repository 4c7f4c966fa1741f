package io.holdfast.spring.internal.method;

import io.holdfast.locks.Hold;
import io.holdfast.locks.fencing.FenceTable;
import io.holdfast.spring.internal.store.SetupException;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.support.SQLExceptionSubclassTranslator;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Checks tokens in the JDBC connection of a Spring transaction, which JPA also exposes. */
final class TransactionFence {
  private TransactionFence() {}

  static void admit(Hold hold) {
    List<ConnectionHolder> connections =
        TransactionSynchronizationManager.getResourceMap().values().stream()
            .filter(ConnectionHolder.class::isInstance)
            .map(ConnectionHolder.class::cast)
            .toList();
    if (!TransactionHold.isActive() || connections.size() != 1) {
      throw new IllegalStateException(
          "cannot fence lock '%s': the method needs a transaction on exactly one data source; add @Transactional"
              .formatted(hold.name()));
    }
    try {
      FenceTable.admit(connections.get(0).getConnection(), hold.name(), hold.token());
    } catch (SQLException e) {
      String task = "fencing lock '" + hold.name() + "'";
      RuntimeException translated = new SQLExceptionSubclassTranslator().translate(task, null, e);
      throw translated == null ? new UncategorizedSQLException(task, null, e) : translated;
    }
  }

  /** Fails unless the method declares a transaction that can write the fence's row. */
  static void requireTransaction(Class<?> bean, Method method) {
    var declared =
        new AnnotationTransactionAttributeSource(false).getTransactionAttribute(method, bean);
    if (declared == null
        || declared.isReadOnly()
        || declared.getPropagationBehavior() == TransactionDefinition.PROPAGATION_NOT_SUPPORTED
        || declared.getPropagationBehavior() == TransactionDefinition.PROPAGATION_NEVER) {
      throw new SetupException(
          "The fenced method " + method + " has no transaction in which to record its token.",
          "Add @Transactional, without readOnly.");
    }
  }

  /** Fails unless one of the application's databases has the table. */
  static void requireTable(ListableBeanFactory beans) {
    String problem = "there is no DataSource bean";
    String create = FenceTable.CREATE;
    for (DataSource source : beans.getBeansOfType(DataSource.class).values()) {
      try (Connection connection = source.getConnection();
          var statement = connection.createStatement()) {
        create = FenceTable.createStatement(connection);
        statement.execute("SELECT fence FROM holdfast_fence WHERE 1 = 0");
        return;
      } catch (SQLException e) {
        problem = e.getMessage();
      }
    }
    throw new SetupException(
        "@DistributedLock(fenced = true) cannot read the table holdfast_fence: " + problem,
        "Create it in a migration: " + create);
  }
}

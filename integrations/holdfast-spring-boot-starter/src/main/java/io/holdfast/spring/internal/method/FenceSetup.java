package io.holdfast.spring.internal.method;

import io.holdfast.spring.internal.hold.Libraries;
import io.holdfast.spring.internal.reactive.R2dbcFenceSetup;
import io.holdfast.spring.internal.store.SetupException;
import io.holdfast.spring.internal.transaction.JdbcFenceSetup;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.jta.JtaTransactionManager;

/** Checks at start-up that fenced methods have what the fence needs. */
final class FenceSetup {
  /** Takes each fenced method with the class of its bean. */
  void check(List<Map.Entry<Class<?>, Method>> fenced, ListableBeanFactory beans) {
    long monos =
        fenced.stream().filter(use -> Libraries.isMono(use.getValue().getReturnType())).count();
    boolean reactive = monos > 0;
    boolean blocking = monos < fenced.size();
    if (blocking && !Libraries.JDBC) {
      throw new SetupException(
          "A fenced blocking method needs a JDBC transaction.",
          "Add Spring Boot's JDBC or JPA starter, or return a Mono and use R2DBC.");
    }
    if (reactive && !Libraries.R2DBC) {
      throw new SetupException(
          "A fenced Mono needs an R2DBC transaction.",
          "Add Spring Boot's R2DBC starter. With JDBC, fence a blocking method and call that from the Mono.");
    }
    fenced.forEach(use -> requireTransaction(use.getKey(), use.getValue()));
    if (blocking) {
      rejectJta(beans);
      JdbcFenceSetup.check(beans);
    }
    if (reactive) {
      R2dbcFenceSetup.check(beans);
    }
  }

  /** Fails unless the method declares a transaction that can write the fence's row. */
  private static void requireTransaction(Class<?> bean, Method method) {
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

  /** JTA binds no connection before its first use, so the fence cannot tell which to take. */
  private static void rejectJta(ListableBeanFactory beans) {
    int jta = Libraries.JTA ? beans.getBeanNamesForType(JtaTransactionManager.class).length : 0;
    if (jta > 0 && jta == beans.getBeanNamesForType(PlatformTransactionManager.class).length) {
      throw new SetupException(
          "fenced = true does not work in JTA transactions.",
          "Remove it, and call FenceTable.admit with a connection of the transaction and CurrentToken.get().");
    }
  }
}

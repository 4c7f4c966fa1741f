package io.holdfast.spring.internal.method;

import static org.springframework.transaction.config.TransactionManagementConfigUtils.TRANSACTION_ADVISOR_BEAN_NAME;

import java.lang.reflect.Method;
import java.util.Objects;
import java.util.stream.Stream;
import org.aopalliance.aop.Advice;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.annotation.TransactionManagementConfigurer;
import org.springframework.transaction.interceptor.BeanFactoryTransactionAttributeSourceAdvisor;
import org.springframework.transaction.interceptor.TransactionInterceptor;

/**
 * Gives fenced methods their declared transaction if Spring has proxied their bean while it was
 * still creating its transaction advisor. The bean's other methods stay as they are.
 */
final class MissedTransactions extends StaticMethodMatcherPointcut {
  private MissedTransactions() {}

  /** Serves the calls that come before Spring has finished its own interceptor. */
  @SuppressWarnings("serial")
  private static final class Provisional extends TransactionInterceptor {
    Provisional(BeanFactory beans) {
      setBeanFactory(beans);
      setTransactionAttributeSource(new AnnotationTransactionAttributeSource(false));
    }

    @Override
    public @Nullable TransactionManager getTransactionManager() {
      var configurer =
          Objects.requireNonNull(getBeanFactory())
              .getBeanProvider(TransactionManagementConfigurer.class)
              .getIfUnique();
      return configurer == null ? null : configurer.annotationDrivenTransactionManager();
    }
  }

  static void addProvisionally(Advised proxy, ConfigurableBeanFactory beans) {
    if (beans.isCurrentlyInCreation(TRANSACTION_ADVISOR_BEAN_NAME) && lacksInterceptor(proxy)) {
      proxy.addAdvisor(forFencedMethods(new Provisional(beans)));
    }
  }

  /** Adds Spring's interceptor, in place of a provisional one. */
  static void addTo(Advised proxy, ListableBeanFactory beans) {
    if (!lacksInterceptor(proxy) && !has(Provisional.class, proxy)) {
      return;
    }
    for (var spring :
        beans
            .getBeansOfType(BeanFactoryTransactionAttributeSourceAdvisor.class, false, false)
            .values()) {
      if (lacksInterceptor(proxy)) {
        proxy.addAdvisor(forFencedMethods(spring.getAdvice()));
      }
      for (Advisor advisor : proxy.getAdvisors()) {
        if (advisor.getAdvice() instanceof Provisional && !proxy.isFrozen()) {
          proxy.replaceAdvisor(advisor, forFencedMethods(spring.getAdvice()));
        }
      }
    }
  }

  private static Advisor forFencedMethods(Advice transactions) {
    return new DefaultPointcutAdvisor(new MissedTransactions(), transactions);
  }

  private static boolean lacksInterceptor(Advised proxy) {
    return !proxy.isFrozen()
        && has(InsideAdvice.class, proxy)
        && !has(TransactionInterceptor.class, proxy);
  }

  private static boolean has(Class<?> advice, Advised proxy) {
    return Stream.of(proxy.getAdvisors()).map(Advisor::getAdvice).anyMatch(advice::isInstance);
  }

  @Override
  public boolean matches(Method method, Class<?> type) {
    return InsideAdvice.isFenced(AopUtils.getMostSpecificMethod(method, type));
  }
}

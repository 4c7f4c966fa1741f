package io.holdfast.spring.internal.method;

import java.lang.reflect.Method;
import java.util.stream.Stream;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.transaction.interceptor.BeanFactoryTransactionAttributeSourceAdvisor;
import org.springframework.transaction.interceptor.TransactionInterceptor;

/**
 * Gives fenced methods their declared transaction if Spring has proxied their bean while it was
 * still creating its transaction advisor. The bean's other methods stay as they are.
 */
final class MissedTransactions extends StaticMethodMatcherPointcut {
  private MissedTransactions() {}

  static void addTo(Advised proxy, ListableBeanFactory beans) {
    if (proxy.isFrozen()
        || !has(InsideAdvice.class, proxy)
        || has(TransactionInterceptor.class, proxy)) {
      return;
    }
    for (var advisor :
        beans
            .getBeansOfType(BeanFactoryTransactionAttributeSourceAdvisor.class, false, false)
            .values()) {
      proxy.addAdvisor(new DefaultPointcutAdvisor(new MissedTransactions(), advisor.getAdvice()));
    }
  }

  private static boolean has(Class<?> advice, Advised proxy) {
    return Stream.of(proxy.getAdvisors()).map(Advisor::getAdvice).anyMatch(advice::isInstance);
  }

  @Override
  public boolean matches(Method method, Class<?> type) {
    return InsideAdvice.isFenced(AopUtils.getMostSpecificMethod(method, type));
  }
}

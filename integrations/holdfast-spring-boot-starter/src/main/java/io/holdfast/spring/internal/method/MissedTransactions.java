package io.holdfast.spring.internal.method;

import static org.springframework.transaction.config.TransactionManagementConfigUtils.TRANSACTION_ADVISOR_BEAN_NAME;

import java.lang.reflect.Method;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.springframework.aop.Advisor;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.transaction.interceptor.BeanFactoryTransactionAttributeSourceAdvisor;
import org.springframework.transaction.interceptor.TransactionInterceptor;

/**
 * Gives fenced methods their declared transaction if Spring has proxied their bean while it was
 * still creating its transaction advisor. The bean's other methods stay as they are.
 */
final class MissedTransactions extends StaticMethodMatcherPointcut {
  private static final String TOO_EARLY = MissedTransactions.class.getName();
  private static final MethodInterceptor MARK =
      call -> {
        ((ProxyMethodInvocation) call).setUserAttribute(TOO_EARLY, true);
        return call.proceed();
      };

  private MissedTransactions() {}

  /**
   * Marks the calls that come before {@link #addTo}. A transaction for them would create the
   * manager now, and the beans that it needs would miss the advisor too.
   */
  static void markCalls(Advised proxy, ConfigurableBeanFactory beans) {
    if (beans.isCurrentlyInCreation(TRANSACTION_ADVISOR_BEAN_NAME)
        && lacksInterceptor(proxy)
        && proxy.indexOf(MARK) < 0) {
      proxy.addAdvisor(new DefaultPointcutAdvisor(new MissedTransactions(), MARK));
    }
  }

  static boolean isTooEarly(MethodInvocation call) {
    return ((ProxyMethodInvocation) call).getUserAttribute(TOO_EARLY) != null;
  }

  static void addTo(Advised proxy, ListableBeanFactory beans) {
    if (!lacksInterceptor(proxy)) {
      return;
    }
    proxy.removeAdvice(MARK);
    for (var advisor :
        beans
            .getBeansOfType(BeanFactoryTransactionAttributeSourceAdvisor.class, false, false)
            .values()) {
      proxy.addAdvisor(new DefaultPointcutAdvisor(new MissedTransactions(), advisor.getAdvice()));
    }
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

package io.holdfast.spring.internal.method;

import static org.springframework.transaction.config.TransactionManagementConfigUtils.TRANSACTION_ADVISOR_BEAN_NAME;

import java.lang.reflect.Method;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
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

  /**
   * Uses Spring's interceptor once that exists, and marks earlier calls. A transaction for those
   * would create the manager, and the beans that it needs would miss the advisor too.
   */
  private record Deferred(ConfigurableBeanFactory beans) implements MethodInterceptor {
    @Override
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
      if (beans.containsSingleton(TRANSACTION_ADVISOR_BEAN_NAME)) {
        var advisor = beans.getBean(TRANSACTION_ADVISOR_BEAN_NAME, Advisor.class);
        return ((MethodInterceptor) advisor.getAdvice()).invoke(call);
      }
      ((ProxyMethodInvocation) call).setUserAttribute(TOO_EARLY, true);
      return call.proceed();
    }
  }

  private MissedTransactions() {}

  /** Covers the calls that come before {@link #addTo}, and the beans that are not singletons. */
  static void addDeferred(Advised proxy, ConfigurableBeanFactory beans) {
    if (!beans.isCurrentlyInCreation(TRANSACTION_ADVISOR_BEAN_NAME)) {
      return;
    }
    if (lacksInterceptor(proxy) && !has(Deferred.class, proxy)) {
      proxy.addAdvisor(new DefaultPointcutAdvisor(new MissedTransactions(), new Deferred(beans)));
      new AdviceOrder().postProcessAfterInitialization(proxy, "");
    } else if (AopProxyUtils.getSingletonTarget(proxy) instanceof Advised inner) {
      addDeferred(inner, beans);
    }
  }

  static boolean isTooEarly(MethodInvocation call) {
    return ((ProxyMethodInvocation) call).getUserAttribute(TOO_EARLY) != null;
  }

  static void addTo(Advised proxy, ListableBeanFactory beans) {
    if (!lacksInterceptor(proxy)) {
      return;
    }
    Stream.of(proxy.getAdvisors())
        .filter(each -> each.getAdvice() instanceof Deferred)
        .forEach(proxy::removeAdvisor);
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

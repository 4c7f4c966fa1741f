package io.holdfast.spring.internal.method;

import java.util.ArrayList;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.beans.factory.config.SmartInstantiationAwareBeanPostProcessor;

/**
 * Corrects a proxy's advice where order values cannot. Spring Framework 7 puts its retries first,
 * where they would repeat a completed method whose lock was lost, and the transaction advice may
 * have the lowest precedence itself. As an unordered post-processor, this runs after Spring's.
 */
final class AdviceOrder implements SmartInstantiationAwareBeanPostProcessor {
  /** Reaches the proxy of a bean in a cycle. */
  @Override
  public Object getEarlyBeanReference(Object bean, String name) {
    return postProcessAfterInitialization(bean, name);
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    if (bean instanceof Advised proxy && !proxy.isFrozen()) {
      Advisor lock = null;
      var retries = new ArrayList<Advisor>();
      for (Advisor advisor : proxy.getAdvisors()) {
        if (advisor.getAdvice() instanceof LockInterceptor) {
          lock = advisor;
        } else if (advisor.getAdvice() instanceof InsideAdvice
            && proxy.indexOf(advisor) < proxy.getAdvisorCount() - 1) {
          proxy.removeAdvisor(advisor);
          proxy.addAdvisor(advisor);
        } else if (lock == null && isRetry(advisor)) {
          retries.add(advisor);
        }
      }
      if (lock != null) {
        for (Advisor retry : retries) {
          proxy.removeAdvisor(retry);
          proxy.addAdvisor(proxy.indexOf(lock) + 1, retry);
        }
      }
    }
    return bean;
  }

  private static boolean isRetry(Advisor advisor) {
    String type = advisor.getAdvice().getClass().getName();
    return type.startsWith("org.springframework.") && type.contains("Retry");
  }
}

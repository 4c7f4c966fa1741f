package org.springframework.samples;

import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.springframework.aop.ProxyMethodInvocation;

/**
 * Makes three attempts. It is named like Spring's retry advice, which differs between Boot lines.
 */
public class SampleRetry implements MethodInterceptor {
  @Override
  public Object invoke(MethodInvocation invocation) throws Throwable {
    for (int attempt = 1; ; attempt++) {
      try {
        return ((ProxyMethodInvocation) invocation).invocableClone().proceed();
      } catch (IllegalStateException e) {
        if (attempt == 3) {
          throw e;
        }
      }
    }
  }
}

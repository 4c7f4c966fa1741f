package io.holdfast.spring.internal.method;

import io.holdfast.spring.internal.hold.Libraries;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.aop.Advisor;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.AopUtils;
import org.springframework.context.ApplicationListener;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.scheduling.annotation.Async;
import org.springframework.transaction.interceptor.TransactionInterceptor;
import org.springframework.util.ReflectionUtils;

/** The methods of a bean that post-processors schedule, or register as listeners. */
record RegisteredMethods(Advised proxy, Class<?> type) {
  private static final Pattern CALLERS =
      Pattern.compile(
          "org\\.springframework\\.(scheduling\\.annotation\\.Scheduled|kafka\\.annotation\\.DltHandler"
              + "|integration\\.annotation\\.(?!Publisher|Gateway).*)");

  /** Marks the annotations of listeners. A controller has it directly, and is looked up by name. */
  private static final String LISTENER =
      "org.springframework.messaging.handler.annotation.MessageMapping";

  private static final Pattern TRANSACTION =
      Pattern.compile("(org\\.springframework|jakarta)\\..*\\.Transaction(al|Attribute)");
  private static final Pattern SECURITY =
      Pattern.compile(
          "(org\\.springframework\\.security\\.access|jakarta\\.annotation\\.security|org\\.apache\\.shiro)\\..*");

  /** Returns those that have an annotation of Holdfast. */
  List<Method> annotated() {
    return AnnotatedMethods.methodsOf(type).stream()
        .filter(
            method -> InsideAdvice.ANNOTATIONS.stream().anyMatch(annotationsOf(method)::isPresent))
        .filter(method -> isRegistered(method) || isListenerOfAsyncBean(method))
        .toList();
  }

  /** Describes how calls through the proxy would break or change any of them. */
  List<String> obstacles() {
    var obstacles = new ArrayList<String>();
    for (Method method : AnnotatedMethods.methodsOf(type)) {
      if (!isRegistered(method)) {
        continue;
      }
      if (!isServed(method)) {
        obstacles.add("its proxy cannot call " + method.getName());
      } else if (gainsTransaction(method) || gainsSecurity(method)) {
        obstacles.add(
            "its proxy would put "
                + method.getName()
                + " under the class's transaction or security");
      }
    }
    return obstacles;
  }

  private static boolean isRegistered(Method method) {
    return annotationsOf(method).get(LISTENER).isMetaPresent() || !find(CALLERS, method).isEmpty();
  }

  /**
   * Spring finds a listener's proxy itself, unless {@code @Async} gives the target a second one.
   */
  private boolean isListenerOfAsyncBean(Method method) {
    return ApplicationListener.class.isAssignableFrom(type)
        && method.getName().equals("onApplicationEvent")
        && (annotationsOf(type).isPresent(Async.class)
            || AnnotatedMethods.methodsOf(type).stream()
                .anyMatch(each -> annotationsOf(each).isPresent(Async.class)));
  }

  /** A proxy does not override a method that is private, final or missing from its interfaces. */
  private boolean isServed(Method method) {
    if (Modifier.isStatic(method.getModifiers())) {
      return AopUtils.isCglibProxy(proxy);
    }
    Method own =
        ReflectionUtils.findMethod(proxy.getClass(), method.getName(), method.getParameterTypes());
    return own != null && own.getDeclaringClass() == proxy.getClass();
  }

  /** Such a transaction would make everything that the method calls read-only, or one unit. */
  private boolean gainsTransaction(Method method) {
    return Libraries.TRANSACTIONS
        && find(TRANSACTION, method).isEmpty()
        && Stream.of(proxy.getAdvisors()).anyMatch(advisor -> beginsTransaction(advisor, method));
  }

  /** Covers a pointcut in XML as well as the class's annotation. */
  private boolean beginsTransaction(Advisor advisor, Method method) {
    var rules =
        advisor.getAdvice() instanceof TransactionInterceptor advice
            ? advice.getTransactionAttributeSource()
            : null;
    return rules != null
        && rules.getTransactionAttribute(method, type) != null
        && (!(advisor instanceof PointcutAdvisor limited)
            || limited.getPointcut().getMethodMatcher().matches(method, type));
  }

  private boolean gainsSecurity(Method method) {
    return !find(SECURITY, method).containsAll(find(SECURITY, type));
  }

  private static List<String> find(Pattern names, AnnotatedElement element) {
    return annotationsOf(element).stream()
        .map(each -> each.getType().getName())
        .filter(names.asMatchPredicate())
        .toList();
  }

  private static MergedAnnotations annotationsOf(AnnotatedElement element) {
    return MergedAnnotations.from(element, SearchStrategy.TYPE_HIERARCHY);
  }
}

package io.holdfast.spring.protection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.spring.Applications;
import io.holdfast.spring.DistributedLock;
import java.lang.reflect.Method;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.transaction.event.TransactionalEventListenerFactory;

/** Crosses the callers of an annotated method with the ways in which its bean is created. */
@Timeout(120)
@Tag("extended")
class ProtectedOrRefusedTest {
  @ParameterizedTest
  @EnumSource
  void shouldProtectEveryCallOrRefuseTheBean(Origin origin) throws Exception {
    if (!origin.hasProxy()) {
      String message = Applications.refusal(() -> startWithChild(origin));
      assertTrue(message.contains("would run unprotected"), message);
      return;
    }
    Work.CALLS.clear();
    try (var context = start(origin)) {
      Applications.await("the partition", () -> Work.CALLS.containsKey("partitioned"));
      context.getBean(Callers.class).callAll(context);

      Work.CALLS.forEach((method, wasProtected) -> assertTrue(wasProtected, method));
      assertEquals(Set.of(), missingCalls(origin));
    }
  }

  private static void startWithChild(Origin origin) {
    try (var context = start(origin);
        var child = new AnnotationConfigApplicationContext()) {
      if (origin == Origin.CHILD_CONTEXT) {
        child.setParent(context);
        child.register(Origin.Plain.class, TransactionalEventListenerFactory.class);
        child.refresh();
      }
    }
  }

  private static Set<String> missingCalls(Origin origin) {
    return Stream.of(Work.class.getDeclaredMethods())
        .filter(method -> AnnotatedElementUtils.hasAnnotation(method, DistributedLock.class))
        .map(Method::getName)
        .filter(name -> !Work.CALLS.containsKey(name) && !origin.uncalled().contains(name))
        .collect(Collectors.toSet());
  }

  @ImportAutoConfiguration(AopAutoConfiguration.class)
  @Import(Callers.class)
  static class Shop {}

  private static ConfigurableApplicationContext start(Origin origin) {
    return Applications.start(
        Shop.class,
        Applications.MEMORY,
        "spring.main.sources=" + origin.beans.getName(),
        "async=" + (origin != Origin.CYCLE && origin != Origin.JDK_PROXY_IN_CYCLE),
        "spring.main.allow-circular-references=true",
        "spring.aop.proxy-target-class=" + !origin.name().startsWith("JDK"));
  }
}

package io.holdfast.spring;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.node.HoldfastNode;
import io.holdfast.spring.internal.HoldfastAutoConfiguration;
import io.holdfast.spring.internal.store.SetupException;
import io.holdfast.testkit.Eventually;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.function.Executable;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.NestedExceptionUtils;

/** Starts applications with the starter, using only API that both Spring Boot lines have. */
public final class Applications {
  public static final String MEMORY = "holdfast.embedded.memory=true";

  /** Gives ShedLock tasks and registry keys their plain names. */
  public static final String NO_PREFIX = "holdfast.integrations.namespace=";

  private Applications() {}

  /** Asserts that Holdfast refuses to start an application, and returns its message. */
  public static String refusal(Executable start) {
    Throwable cause =
        NestedExceptionUtils.getMostSpecificCause(assertThrows(RuntimeException.class, start));
    return assertInstanceOf(SetupException.class, cause).getMessage();
  }

  public static ConfigurableApplicationContext start(Class<?> beans, String... properties) {
    return new SpringApplicationBuilder(beans, Starter.class)
        .web(WebApplicationType.NONE)
        .registerShutdownHook(false)
        .properties("spring.application.name=shop", "spring.main.banner-mode=off")
        .properties(properties)
        .run();
  }

  static String url(HoldfastNode node) {
    return "holdfast.url=" + node.url().orElseThrow();
  }

  public static void await(String what, BooleanSupplier condition) throws Exception {
    Eventually.until(Duration.ofSeconds(20), what, condition::getAsBoolean);
  }

  @ImportAutoConfiguration(HoldfastAutoConfiguration.class)
  static class Starter {}

  static class Empty {}
}

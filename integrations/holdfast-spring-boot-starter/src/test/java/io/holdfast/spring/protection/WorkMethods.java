package io.holdfast.spring.protection;

import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextStartedEvent;
import reactor.core.publisher.Mono;

/** Lets {@link Work} have a JDK proxy. */
public interface WorkMethods extends ApplicationListener<ContextStartedEvent> {
  record Placed() {}

  void direct();

  void scheduled();

  void jms(String text);

  void kafka(String text);

  void rabbit(String text);

  void activator(String text);

  void event(Placed event);

  void afterCommit(Placed event);

  void cached();

  void jmx();

  void springRetry();

  void recover(ArithmeticException failure);

  void resilience4j();

  void failOver();

  void fallback(ArithmeticException failure);

  void fenced();

  Mono<Void> fencedMono();

  void partitioned(String partition);

  void async();

  void modulith(Placed event);
}

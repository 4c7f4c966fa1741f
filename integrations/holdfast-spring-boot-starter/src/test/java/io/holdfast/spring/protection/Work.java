package io.holdfast.spring.protection;

import io.github.resilience4j.retry.annotation.Retry;
import io.holdfast.spring.DistributedLock;
import io.holdfast.spring.LeaderOnly;
import io.holdfast.spring.Partitioned;
import io.holdfast.spring.internal.hold.Call;
import io.holdfast.spring.internal.hold.CurrentCall;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.springframework.amqp.rabbit.annotation.RabbitListener;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.context.event.ContextStartedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.integration.annotation.ServiceActivator;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.modulith.events.ApplicationModuleListener;
import org.springframework.retry.annotation.Recover;
import org.springframework.retry.annotation.Retryable;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionalEventListener;
import reactor.core.publisher.Mono;

/** A bean with one annotated method for each kind of caller. */
public class Work implements WorkMethods {
  /** Whether all calls of each method were protected. */
  static final Map<String, Boolean> CALLS = new ConcurrentHashMap<>();

  @Retention(RetentionPolicy.RUNTIME)
  @LeaderOnly
  @DistributedLock("work")
  @interface Guarded {}

  @Autowired(required = false)
  Partner partner;

  static class Partner {
    @Autowired WorkMethods work;
  }

  /**
   * Records whether the method itself, and not only its caller, has the lock and the leadership.
   */
  static void note(String method) {
    int grants =
        Stream.of(Work.class.getDeclaredMethods())
            .filter(each -> each.getName().equals(method))
            .mapToInt(each -> Call.of(each, CurrentCall.get()).size())
            .sum();
    CALLS.merge(method, grants == 2, Boolean::logicalAnd);
  }

  @Override
  @Guarded
  public void direct() {
    note("direct");
  }

  @Override
  @Guarded
  @Scheduled(initialDelay = 1, timeUnit = TimeUnit.DAYS)
  public void scheduled() {
    note("scheduled");
  }

  @Override
  @Guarded
  @JmsListener(destination = "work")
  public void jms(String text) {
    note("jms");
  }

  @Override
  @Guarded
  @KafkaListener(topics = "work")
  public void kafka(String text) {
    note("kafka");
  }

  @Override
  @Guarded
  @RabbitListener(queues = "work")
  public void rabbit(String text) {
    note("rabbit");
  }

  @Override
  @Guarded
  @ServiceActivator(inputChannel = "orders")
  public void activator(String text) {
    note("activator");
  }

  @Override
  @Guarded
  @EventListener
  public void event(Placed event) {
    note("event");
  }

  @Override
  @Guarded
  @TransactionalEventListener
  public void afterCommit(Placed event) {
    note("afterCommit");
  }

  @Override
  @Guarded
  public void onApplicationEvent(ContextStartedEvent event) {
    note("onApplicationEvent");
  }

  @Override
  @Guarded
  @Cacheable("work")
  public void cached() {
    note("cached");
  }

  @Override
  @Guarded
  public void jmx() {
    note("jmx");
  }

  @Override
  @Guarded
  @Retryable(maxAttempts = 1)
  public void springRetry() {
    note("springRetry");
    throw new ArithmeticException();
  }

  @Override
  @Guarded
  @Recover
  public void recover(ArithmeticException failure) {
    note("recover");
  }

  @Override
  @Guarded
  @Retry(name = "work")
  public void resilience4j() {
    note("resilience4j");
  }

  @Override
  public void failOver() {
    throw new ArithmeticException();
  }

  @Override
  @Guarded
  public void fallback(ArithmeticException failure) {
    note("fallback");
  }

  @Override
  @DistributedLock(name = "fenced", fenced = true)
  @Transactional
  public void fenced() {}

  @Override
  @DistributedLock(name = "fencedMono", fenced = true)
  @Transactional("r2dbc")
  public Mono<Void> fencedMono() {
    return Mono.empty();
  }

  @Override
  @Partitioned(set = "work", partitions = "{'a'}")
  @DistributedLock("partitioned")
  public void partitioned(String partition) {
    note("partitioned");
  }

  @Override
  @Guarded
  @Async
  public void async() {
    note("async");
  }

  @Override
  @Guarded
  @ApplicationModuleListener
  public void modulith(Placed event) {
    note("modulith");
  }

  /** Resilience4j calls a fallback through a subclass proxy, but not through a JDK proxy. */
  static class WithFallback extends Work {
    @Override
    @Retry(name = "work", fallbackMethod = "fallback")
    public void failOver() {
      super.failOver();
    }
  }
}

package io.holdfast.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.locks.Locks;
import io.holdfast.node.HoldfastNode;
import io.holdfast.testkit.LogText;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.support.locks.LockRegistry;

/** Two applications on one server, with ShedLock tasks and registry keys of the same names. */
@Timeout(60)
@Tag("extended")
class NamespaceTest {
  private static final String OWN = "holdfast.integrations.namespace=${spring.application.name}";
  private static final String WARNING = "Application 'orders' holds lock";

  private final List<ConfigurableApplicationContext> started = new ArrayList<>();
  private final List<LockRegistryLeaderInitiator> initiators = new ArrayList<>();
  private HoldfastNode node;

  @BeforeEach
  void startServer() throws Exception {
    node = HoldfastNode.builder().memory().listen(0).start();
  }

  @AfterEach
  void stop() {
    initiators.forEach(LockRegistryLeaderInitiator::destroy);
    started.forEach(ConfigurableApplicationContext::close);
    node.close();
  }

  private ConfigurableApplicationContext start(String name, String... properties) {
    var all =
        Stream.concat(
            Stream.of(Applications.url(node), "spring.application.name=" + name),
            Stream.of(properties));
    var context = Applications.start(Applications.Empty.class, all.toArray(String[]::new));
    started.add(context);
    return context;
  }

  private static Optional<SimpleLock> cleanup(
      ConfigurableApplicationContext application, Duration atLeast) {
    return application
        .getBean(LockProvider.class)
        .lock(new LockConfiguration(Instant.now(), "cleanup", Duration.ofHours(1), atLeast));
  }

  private static boolean tryLock(ConfigurableApplicationContext application, String key) {
    return application.getBean(LockRegistry.class).obtain(key).tryLock();
  }

  @Test
  void shouldShareLocksOnlyBetweenInstancesOfTheSameApplication() throws Exception {
    var orders = start("orders", OWN);
    var billing = start("billing", OWN);
    var secondBilling = start("billing", OWN);

    var first = cleanup(orders, Duration.ofMinutes(5)).orElseThrow();
    var second = cleanup(billing, Duration.ofMinutes(5)).orElseThrow();

    assertTrue(cleanup(secondBilling, Duration.ZERO).isEmpty());
    assertEquals(List.of("billing/cleanup", "orders/cleanup"), orders.getBean(Locks.class).names());
    second.unlock();
    first.unlock();
    for (var application : List.of(orders, billing)) {
      var initiator = new LockRegistryLeaderInitiator(application.getBean(LockRegistry.class));
      initiator.start();
      initiators.add(initiator);
    }
    Applications.await(
        "both lead", () -> initiators.stream().allMatch(one -> one.getContext().isLeader()));
    assertFalse(tryLock(secondBilling, "leader"));
  }

  @Test
  void shouldWarnOnceWhenTwoApplicationsUseTheSameLockRegistryKeys() throws Exception {
    var orders = start("orders");
    var secondOrders = start("orders");
    var billing = start("billing");
    try (var log = new LogText()) {
      for (String key : List.of("a", "b")) {
        assertTrue(tryLock(orders, key));
        assertFalse(tryLock(secondOrders, key));
        assertFalse(tryLock(billing, key));
      }

      Applications.await("the warning", () -> log.lines(WARNING) > 0);
      assertEquals(List.of("a", "b"), orders.getBean(Locks.class).names());
      assertEquals(1, log.lines(WARNING));
      assertEquals(1, log.lines("which application 'billing' also uses"));
      List.of("a", "b").forEach(key -> orders.getBean(LockRegistry.class).obtain(key).unlock());
    }
  }

  @Test
  void shouldWarnWhenAnotherApplicationRunsATaskOfTheSameName() throws Exception {
    var running = cleanup(start("orders"), Duration.ZERO).orElseThrow();
    var billing = start("billing");
    try (var log = new LogText()) {
      assertTrue(cleanup(billing, Duration.ZERO).isEmpty());

      Applications.await("the warning", () -> log.lines(WARNING + " 'cleanup'") == 1);
    }
    running.unlock();
  }

  @Test
  void shouldWarnWhenAnotherApplicationsFinishedTaskStillHoldsTheLock() {
    cleanup(start("orders"), Duration.ofMinutes(5)).orElseThrow().unlock();
    var sharing = start("reports", "holdfast.integrations.namespace=");
    var billing = start("billing");
    try (var log = new LogText()) {
      assertTrue(cleanup(sharing, Duration.ZERO).isEmpty());
      assertEquals(0, log.lines(WARNING));

      assertTrue(cleanup(billing, Duration.ZERO).isEmpty());
      assertTrue(cleanup(billing, Duration.ZERO).isEmpty());
      assertEquals(1, log.lines(WARNING));
    }
  }

  @Test
  void shouldRejectANamespaceWithAnUnresolvedPlaceholder() {
    var failure =
        assertThrows(
            RuntimeException.class,
            () -> start("orders", "holdfast.integrations.namespace=${missing}"));

    String message = NestedExceptionUtils.getMostSpecificCause(failure).getMessage();
    assertTrue(message.contains("holdfast.integrations.namespace is invalid"), message);
  }
}

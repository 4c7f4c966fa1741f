package io.holdfast.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.locks.Locks;
import io.holdfast.node.HoldfastNode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.support.locks.LockRegistry;

/** Two applications on one server, with ShedLock tasks and registry keys of the same names. */
@Timeout(60)
@Tag("extended")
class NamespaceTest {
  private static final String OWN = "holdfast.integrations.namespace=${spring.application.name}";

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
  void shouldRequireANamespaceAtTheFirstUse() {
    var orders = start("orders");

    for (Executable use :
        List.<Executable>of(() -> cleanup(orders, Duration.ZERO), () -> tryLock(orders, "a"))) {
      String message = assertThrows(IllegalStateException.class, use).getMessage();
      assertTrue(message.contains("set it empty (holdfast.integrations.namespace=)"), message);
    }
  }

  @EnableSchedulerLock(defaultLockAtMostFor = "1m")
  static class WithShedLock {}

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldRequireANamespaceAtStartUpIfShedLockIsEnabled(boolean lazy) {
    var failure =
        assertThrows(
            RuntimeException.class,
            () ->
                Applications.start(
                    WithShedLock.class,
                    Applications.url(node),
                    "spring.main.lazy-initialization=" + lazy));

    assertTrue(failure.getMessage().contains("need the property holdfast.integrations.namespace"));
  }

  @Test
  void shouldKeepThePlainNamesWithAnEmptyNamespace() throws Exception {
    var web = start("web", "holdfast.integrations.namespace=");
    var running = cleanup(web, Duration.ZERO).orElseThrow();

    assertTrue(
        cleanup(start("worker", "holdfast.integrations.namespace="), Duration.ZERO).isEmpty());
    assertEquals(List.of("cleanup"), web.getBean(Locks.class).names());
    running.unlock();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldLetOnlyTheLeaseProtectATaskIfAsked(boolean takeover) throws Exception {
    var orders =
        start("orders", OWN, "holdfast.integrations.shedlock-takeover-after-lease=" + takeover);
    var running = cleanup(orders, Duration.ZERO).orElseThrow();

    assertEquals(takeover, node.store().bucket("locks").get("shedlock.orders/cleanup").isEmpty());
    running.unlock();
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

package io.holdfast.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.election.Partitions;
import io.holdfast.node.HoldfastNode;
import io.holdfast.schedule.Job;
import io.holdfast.schedule.Jobs;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.ApplicationRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

@Tag("extended")
class SpreadWorkTest {
  static class Tenants implements DisposableBean {
    final List<String> events = new CopyOnWriteArrayList<>();

    @Bean
    ApplicationRunner work(Partitions partitions) {
      return arguments ->
          partitions
              .of("tenants", List.of("acme"))
              .run((tenant, hold) -> {
                events.add("works");
                try {
                  new CountDownLatch(1).await();
                } finally {
                  events.add("returns, held: " + hold.held());
                }
              });
    }

    @Override
    public void destroy() {
      events.add("destroyed");
    }
  }

  static class Empty {}

  @Test
  void shouldStopTheTasksOfPartitionsBeforeBeansAreDestroyed() throws Exception {
    try (var node = HoldfastNode.builder().memory().listen(0).start()) {
      Tenants tenants;
      try (var application =
          Applications.start(
              Tenants.class,
              Applications.url(node),
              "spring.application.name=shop",
              "holdfast.lease-ttl=4s")) {
        tenants = application.getBean(Tenants.class);
        Applications.await("the task", () -> tenants.events.contains("works"));
        assertEquals(
            List.of("lock.tenants/acme"),
            node.store().bucket("partitions-shop").keys("lock.tenants/acme").items());
      }

      assertEquals(List.of("works", "returns, held: true", "destroyed"), tenants.events);
    }
  }

  @Test
  void shouldSpreadJobsAddedAtRuntimeAcrossInstances() throws Exception {
    Set<String> runners = ConcurrentHashMap.newKeySet();
    try (var node = HoldfastNode.builder().memory().listen(0).start();
        var first = spreading(node, "first");
        var second = spreading(node, "second")) {
      for (var application : List.of(first, second)) {
        for (String name : List.of("a", "b")) {
          application
              .getBean(Jobs.class)
              .add(Job.every(name, Duration.ofSeconds(1), run -> runners.add(run.by())));
        }
      }

      Applications.await("runs in both instances", () -> runners.equals(Set.of("first", "second")));
    }
  }

  private static ConfigurableApplicationContext spreading(HoldfastNode node, String owner) {
    return Applications.start(
        Empty.class,
        Applications.url(node),
        "spring.application.name=shop",
        "holdfast.owner=" + owner,
        "holdfast.lease-ttl=4s",
        "holdfast.jobs.spread=true");
  }
}

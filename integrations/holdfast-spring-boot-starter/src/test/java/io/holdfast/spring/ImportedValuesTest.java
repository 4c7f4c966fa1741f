package io.holdfast.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.config.ConfigWriter;
import io.holdfast.config.Fleet;
import io.holdfast.kv.BucketConfig;
import io.holdfast.node.HoldfastNode;
import io.holdfast.testkit.Eventually;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ConfigurableApplicationContext;

/** An application sees what the bucket says, or does not start. */
@Timeout(60)
@Tag("extended")
class ImportedValuesTest {
  private static final Duration LONG = Duration.ofSeconds(20);
  private static final List<String> RULES = List.of("shop.paths.[/admin/**]", "shop.paths.[/**]");

  private HoldfastNode node;
  private ConfigWriter writer;

  @ConfigurationProperties("shop")
  record Shop(Integer limit, String queue, String login, Map<String, String> paths) {
    Shop {
      if (login != null) {
        throw new IllegalArgumentException("cannot use " + login);
      }
    }
  }

  @EnableConfigurationProperties(Shop.class)
  static class Service {}

  @BeforeEach
  void startNode() throws Exception {
    node = HoldfastNode.builder().memory().listen(0).start();
    writer =
        ConfigWriter.on(node.store().createBucket(BucketConfig.builder("shop").history(5).build()));
  }

  @AfterEach
  void stopNode() {
    node.close();
  }

  private ConfigurableApplicationContext start(String property) {
    return Applications.start(
        Service.class, Applications.url(node), "spring.config.import=holdfast:shop", property);
  }

  private void awaitRestart(String key) throws Exception {
    Eventually.until(
        LONG,
        "the report of " + key,
        () -> Reported.needingRestart(node.store(), "shop").containsValue(List.of(key)));
  }

  @Test
  void shouldBindAMapInOrderAndReportANewOrder() throws Exception {
    writer.edit().put(RULES.get(0), "staff").put(RULES.get(1), "all").order(RULES).commit();

    try (var context = start("a=b")) {
      assertEquals("{/admin/**=staff, /**=all}", context.getBean(Shop.class).paths().toString());

      writer.edit().order(List.of(RULES.get(1), RULES.get(0))).commit();

      awaitRestart("shop.paths");
    }
  }

  @Test
  void shouldResolveTheElementsOfLists() throws Exception {
    writer.edit().put("myHosts", "east, west").put("users.0.name", "ann").commit();

    try (var context = start("shop.queue=${my-hosts[1]} ${users[0].name} ${myHosts[2]:none}")) {
      assertEquals("west ann none", context.getBean(Shop.class).queue());
    }
  }

  @Test
  void shouldStartWithTheLastValidValuesOfTheHistory() throws Exception {
    writer.edit().put("shop.limit", 100).put("shop.queue", "old").commit();
    writer.edit().put("shop.limit", "2OO").put("shop.queue", "new").commit();

    try (var context = start("a=b")) {
      assertEquals(new Shop(100, "old", null, null), context.getBean(Shop.class));
    }
  }

  @Test
  void shouldNotStartWithTheDefaultOfAnInvalidValue() throws Exception {
    writer.edit().put("shop.queue", "old").commit();
    writer.edit().put("shop.limit", "2OO").commit();

    assertThrows(RuntimeException.class, () -> start("a=b"));
  }

  @Test
  void shouldNotQuoteASecretWhenItStopsAStart() throws Exception {
    writer.edit().put("shop.login", "${db.password}").put("db.password", "hunter2").commit();

    var failure = assertThrows(RuntimeException.class, () -> start("a=b"));

    assertTrue(failure.toString().contains("cannot use (secret)"), failure::toString);
    assertNull(failure.getCause());
  }

  @Test
  void shouldReportARecordWhosePlaceholderHasChanged() throws Exception {
    writer.edit().put("region", "east").commit();

    var context = start("shop.queue=bills-${region}");
    try (context) {
      writer.edit().put("region", "west").commit();
      awaitRestart("shop.queue");

      writer.edit().put("region", "east").commit();
      Eventually.until(
          LONG, "the end", () -> Reported.needingRestart(node.store(), "shop").isEmpty());
    }
  }

  @Test
  void shouldMaskASecretThatWasNeverInTheBucket() throws Exception {
    var context = start("vault.password=hunter2");
    try (context) {
      writer.edit().put("shop.login", "ann/${vault.password}").commit();

      Eventually.until(
          LONG,
          "the rejection",
          () -> Fleet.of(node.store(), "shop").toString().contains("cannot use ann/(secret)"));
    }
  }
}

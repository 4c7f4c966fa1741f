package io.holdfast.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.config.Audience;
import io.holdfast.config.ConfigWriter;
import io.holdfast.config.Fleet;
import io.holdfast.config.Rollout;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.node.HoldfastNode;
import io.holdfast.testkit.Eventually;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.convert.ConversionService;

@Timeout(60)
@Tag("extended")
class LiveSettingsTest {
  private HoldfastNode node;
  private Bucket bucket;
  private ConfigWriter writer;

  @ConfigurationProperties("mail")
  record Mail(int port) {}

  @EnableConfigurationProperties(Mail.class)
  static class Mailing {}

  static class Converting extends Mailing {
    @Bean
    static ConversionService conversionService() {
      var service = new ApplicationConversionService();
      service.addConverter(
          String.class, Integer.class, text -> text.equals("smtp") ? 25 : Integer.parseInt(text));
      return service;
    }
  }

  @BeforeEach
  void startNode() throws Exception {
    node = HoldfastNode.builder().memory().listen(0).start();
    bucket = node.store().createBucket(BucketConfig.of("shop"));
    writer = ConfigWriter.on(bucket);
    writer.edit().put("mail.port", 25).commit();
  }

  @AfterEach
  void stopNode() {
    node.close();
  }

  private ConfigurableApplicationContext start(Class<?> beans, String... more) {
    var common = Stream.of(Applications.url(node), "spring.config.import=holdfast:shop");
    return Applications.start(beans, Stream.concat(common, Stream.of(more)).toArray(String[]::new));
  }

  private static void awaitPort(ConfigurableApplicationContext context, String port)
      throws Exception {
    Applications.await(
        "port " + port, () -> port.equals(context.getEnvironment().getProperty("mail.port")));
  }

  @Test
  void shouldApplyAStagedChangeOnlyToTheTargetedInstances() throws Exception {
    var rollout = Rollout.on(bucket);
    var canaries = Audience.percent(100).labels(Map.of("ring", "canary"));
    try (var canary =
            start(Mailing.class, "holdfast.config.labels.ring=canary", "holdfast.owner=a");
        var other = start(Mailing.class, "holdfast.owner=b")) {
      rollout.stage(writer.edit().put("mail.port", 587), canaries);
      awaitPort(canary, "587");
      assertEquals("25", other.getEnvironment().getProperty("mail.port"));
      rollout.promote();
      awaitPort(other, "587");
    }
  }

  @Test
  void shouldApplyAnAlreadyStagedChangeAtStartup() throws Exception {
    Rollout.on(bucket).stage(writer.edit().put("mail.port", 587), Audience.percent(100));
    try (var context = start(Mailing.class)) {
      assertEquals(587, context.getBean(Mail.class).port());
    }
  }

  @Test
  void shouldRefuseAnInvalidStagedChange() throws Exception {
    var rollout = Rollout.on(bucket);
    try (var context = start(Mailing.class)) {
      rollout.stage(writer.edit().put("mail.port", "many"), Audience.percent(100));
      var change = rollout.staged().orElseThrow();
      Eventually.until(
          Duration.ofSeconds(20),
          "the refusal",
          () -> !Fleet.of(node.store(), "shop").refusalsOf(change).isEmpty());
      assertEquals("25", context.getEnvironment().getProperty("mail.port"));
    }
  }

  @Test
  void shouldConvertSettingsWithTheApplicationsConversionService() throws Exception {
    writer.edit().put("mail.port", "smtp").commit();
    try (var context = start(Converting.class)) {
      assertEquals(25, context.getBean(Mail.class).port());
    }
  }

  @Test
  void shouldWarnOfChangesThatHaveNoEffect(@TempDir Path directory) throws Exception {
    Files.writeString(
        directory.resolve("application.properties"), "spring.config.import=holdfast:shop");
    Files.writeString(directory.resolve("application-live.properties"), "size=1");
    var log = new ByteArrayOutputStream();
    PrintStream original = System.err;
    System.setErr(new PrintStream(log, true, UTF_8));
    try (var context =
        Applications.start(
            Mailing.class,
            Applications.url(node),
            "spring.config.location=" + directory.toUri(),
            "spring.profiles.active=live")) {
      writer.edit().put("size", 2).put("mail.port", 587).commit();
      for (String warning :
          new String[] {"'size' in bucket 'shop' has no effect", "needs a restart"}) {
        Applications.await(warning, () -> log.toString(UTF_8).contains(warning));
      }
      assertEquals(25, context.getBean(Mail.class).port());
    } finally {
      System.setErr(original);
    }
  }

  @Test
  void shouldResetTheLogLevelOfADeletedKey() throws Exception {
    Logger audit = Logger.getLogger("shop.audit");
    writer.edit().put("logging.level.shop.audit", "debug").commit();
    var context = start(Mailing.class);
    try (context) {
      assertEquals(Level.FINE, audit.getLevel());
      writer.edit().delete("logging.level.shop.audit").commit();
      Applications.await("the reset", () -> audit.getLevel() == null);
    }
  }
}

package io.holdfast.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.config.ConfigView;
import io.holdfast.config.ConfigWriter;
import io.holdfast.config.Fleet;
import io.holdfast.kv.BucketConfig;
import io.holdfast.node.HoldfastNode;
import io.holdfast.testkit.Eventually;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;

@Timeout(60)
@Tag("extended")
class ConfigImportTest {
  @TempDir Path directory;

  record Route(String id, List<String> zones) {}

  static class Greeter {
    @Value("${greeting}")
    String greeting;
  }

  @ImportAutoConfiguration(RefreshAutoConfiguration.class)
  static class Refreshing {
    final BlockingQueue<ConfigChangedEvent> events = new LinkedBlockingQueue<>();

    @Bean
    @RefreshScope
    Supplier<String> greeter(@Value("${greeting}") String greeting) {
      return () -> greeting;
    }

    @EventListener
    void on(ConfigChangedEvent event) {
      events.add(event);
    }
  }

  static class Wrapping {
    @Bean
    BeanFactoryPostProcessor wrapper(ConfigurableEnvironment environment) {
      var sources = environment.getPropertySources();
      return beans ->
          sources.stream()
              .map(PropertySource::getName)
              .filter(name -> name.endsWith("import of holdfast:shop"))
              .forEach(name -> sources.replace(name, new PropertySource.StubPropertySource(name)));
    }
  }

  @Test
  void shouldFailIfAWrapperKeepsAMandatoryImportFromBeingRead() throws Exception {
    String imported = "spring.config.import=holdfast:shop";
    try (var log = new CapturedLog();
        var node = HoldfastNode.builder().memory().listen(0).start()) {
      node.store().createBucket(BucketConfig.of("shop")).put("size", "2");
      Applications.start(Applications.Empty.class, Applications.url(node), imported).close();
      assertEquals(0, log.count("wraps its property source"));

      try (var context = Applications.start(Wrapping.class, Applications.url(node), imported)) {
        assertEquals("2", context.getEnvironment().getProperty("size"));
        assertEquals(1, log.count("Bucket 'shop' is not followed"));
      }
      var failure =
          assertThrows(
              RuntimeException.class,
              () -> Applications.start(Wrapping.class, Applications.MEMORY, imported));
      assertTrue(failure.toString().contains("Cannot import holdfast:shop"), failure::toString);
      Applications.start(Wrapping.class, Applications.MEMORY, imported.replace("=", "=optional:"))
          .close();
      assertEquals(1, log.count("Bucket 'shop' is not read at all"));
    }
  }

  @Test
  void shouldFollowTheBucketOfTheActiveProfile() throws Exception {
    try (var node = HoldfastNode.builder().memory().listen(0).start()) {
      var writer = ConfigWriter.on(node.store().createBucket(BucketConfig.of("shop")));
      writer
          .edit()
          .put("greeting", "hello")
          .put("size", 2)
          .put("routes.0.id", "x")
          .put("routes.0.zones", "a, b")
          .commit();
      Files.writeString(
          directory.resolve("application.properties"),
          "spring.config.import=holdfast:shop\nsize=1\n");
      Files.writeString(directory.resolve("application-live.properties"), Applications.url(node));
      try (var context =
          Applications.start(
              Refreshing.class,
              "spring.config.location=" + directory.toUri(),
              "spring.profiles.active=live")) {
        var environment = context.getEnvironment();
        Supplier<?> greeter = context.getBean("greeter", Supplier.class);
        assertEquals(Set.of(), context.getBean(ContextRefresher.class).refresh());
        assertEquals("hello", greeter.get());
        assertEquals("2", environment.getProperty("size"));
        assertEquals(
            List.of(new Route("x", List.of("a", "b"))),
            Binder.get(environment).bind("routes", Bindable.listOf(Route.class)).get());

        writer.edit().put("greeting", "ciao").delete("size").put("maxRetries", 4).commit();

        assertEquals(
            new ConfigChangedEvent("shop", Set.of("greeting", "size", "maxRetries")),
            context.getBean(Refreshing.class).events.take());
        assertEquals("ciao", greeter.get());
        assertEquals("1", environment.getProperty("size"));
        assertEquals("4", environment.getProperty("max-retries"));
        assertEquals(Optional.of("ciao"), context.getBean(ConfigView.class).get("greeting"));
      }
    }
  }

  @ConfigurationProperties("mail")
  public static class Mail {
    private volatile int port;

    public int getPort() {
      return port;
    }

    public void setPort(int port) {
      this.port = port;
    }
  }

  @ImportAutoConfiguration(ConfigurationPropertiesRebinderAutoConfiguration.class)
  @EnableConfigurationProperties(Mail.class)
  static class Rebinding extends Refreshing {}

  @Test
  void shouldNotApplyAnInvalidChangeToBeansEvenAfterARestart() throws Exception {
    try (var node = HoldfastNode.builder().memory().listen(0).start()) {
      var writer = ConfigWriter.on(node.store().createBucket(BucketConfig.of("shop")));
      writer.edit().put("greeting", "hello").put("mail.port", 25).commit();
      String[] properties = {
        Applications.url(node),
        "spring.config.import=holdfast:shop",
        "holdfast.config.local-copy-dir=" + directory
      };
      try (var context = Applications.start(Rebinding.class, properties)) {
        writer.edit().put("mail.port", 587).commit();
        assertEquals(Set.of("mail.port"), context.getBean(Rebinding.class).events.take().keys());

        writer.edit().put("greeting", "ciao").put("mail.port", "smtp://u:hunter2@mail").commit();
        Eventually.until(
            Duration.ofSeconds(20),
            "the reported rejection",
            () -> Fleet.of(node.store(), "shop").toString().contains("'mail.port' is invalid"));
        String report = Fleet.of(node.store(), "shop").toString();
        assertTrue(
            report.contains("smtp://u:(secret)@mail") && !report.contains("hunter2"), report);
        assertEquals("hello", context.getBean("greeter", Supplier.class).get());
        assertEquals(587, context.getBean(Mail.class).getPort());
      }
      try (var context = Applications.start(Rebinding.class, properties)) {
        assertEquals(587, context.getBean(Mail.class).getPort());
      }
      // The bucket keeps no history either.
      assertThrows(
          RuntimeException.class,
          () -> Applications.start(Rebinding.class, properties[0], properties[1]));
    }
  }

  @Test
  void shouldStartFromTheLocalCopyDuringAnOutage() throws Exception {
    String[] properties;
    try (var node = HoldfastNode.builder().memory().listen(0).start()) {
      node.store().createBucket(BucketConfig.of("shop")).put("greeting", "hello");
      properties =
          new String[] {
            Applications.url(node),
            "spring.config.import=holdfast:shop",
            "holdfast.config.local-copy-dir=" + directory
          };
      Applications.start(Greeter.class, properties).close();
    }
    try (var context = Applications.start(Greeter.class, properties)) {
      assertEquals("hello", context.getBean(Greeter.class).greeting);
    }
  }

  @Test
  void shouldReadAnEmbeddedNodeBeforeCreatingTheApplicationsBeans() throws Exception {
    try (var node = HoldfastNode.builder().data(directory).start()) {
      node.store().createBucket(BucketConfig.of("shop")).put("greeting", "hello");
    }
    try (var context =
        Applications.start(
            Greeter.class,
            "holdfast.url=",
            "holdfast.embedded.data-dir=" + directory,
            "spring.config.import=holdfast:shop")) {
      assertEquals("hello", context.getBean(Greeter.class).greeting);
    }
  }
}

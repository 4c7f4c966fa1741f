package io.holdfast.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.holdfast.config.ConfigValue;
import io.holdfast.config.ConfigWriter;
import io.holdfast.config.Fleet;
import io.holdfast.kv.BucketConfig;
import io.holdfast.node.HoldfastNode;
import io.holdfast.testkit.Eventually;
import jakarta.annotation.PostConstruct;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.InstantiationAwareBeanPostProcessor;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.support.PropertySourcesPlaceholderConfigurer;
import org.springframework.core.io.Resource;
import org.springframework.util.Assert;
import org.springframework.validation.Errors;
import org.springframework.validation.Validator;

/** What an instance reports about a change is true of its beans. */
@Timeout(60)
@Tag("extended")
class SettingStatusTest {
  private static final Duration LONG = Duration.ofSeconds(20);

  private HoldfastNode node;
  private ConfigWriter writer;

  @BeforeEach
  void startNode() throws Exception {
    node = HoldfastNode.builder().memory().listen(0).start();
    writer = ConfigWriter.on(node.store().createBucket(BucketConfig.of("shop")));
  }

  @AfterEach
  void stopNode() {
    node.close();
  }

  private ConfigurableApplicationContext start(Class<?> beans) {
    return Applications.start(
        beans, Applications.url(node), "spring.config.import=holdfast:shop", "holdfast.owner=a");
  }

  private List<String> rejections() throws InterruptedException {
    return Fleet.of(node.store(), "shop").instances().stream()
        .flatMap(each -> each.refusals().values().stream())
        .map(ConfigValue.Rejection::reason)
        .toList();
  }

  private List<String> awaitRejections() throws Exception {
    Eventually.until(LONG, "the rejection", () -> !rejections().isEmpty());
    return rejections();
  }

  private static void awaitValue(ConfigurableApplicationContext context, String key, String value)
      throws Exception {
    Applications.await(key, () -> value.equals(context.getEnvironment().getProperty(key)));
  }

  static class Sized {
    private volatile int size = 1;

    public int getSize() {
      return size;
    }

    public void setSize(int size) {
      this.size = size;
    }
  }

  @ConfigurationProperties("pool")
  static class Pool extends Sized implements Validator {
    int max() {
      return 10;
    }

    @Override
    public boolean supports(Class<?> type) {
      return Pool.class.isAssignableFrom(type);
    }

    @Override
    public void validate(Object target, Errors errors) {
      if (getSize() > max()) {
        errors.rejectValue("size", "large", getSize() + " exceeds " + max());
      }
    }
  }

  @ConfigurationProperties("login")
  record Login(String password) implements Validator {
    @Override
    public boolean supports(Class<?> type) {
      return false; // Spring Boot never asks a record.
    }

    @Override
    public void validate(Object target, Errors errors) {
      if (password != null && password.length() < 8) {
        errors.rejectValue("password", "short", password + " is too short");
      }
    }
  }

  @ConfigurationProperties("injected")
  static class InjectedPool extends Pool {
    @Value("100")
    int limit = 1;

    @Override
    int max() {
      return limit;
    }
  }

  /** Gets its limit from a post-processor, which no copy passes through. */
  @ConfigurationProperties("adjusted")
  static class AdjustedPool extends Pool {
    int limit = 10;

    @Override
    int max() {
      return limit;
    }
  }

  @EnableConfigurationProperties({Pool.class, Login.class, InjectedPool.class})
  static class Validating {}

  @EnableConfigurationProperties(AdjustedPool.class)
  static class Adjusting {
    @Bean
    static BeanPostProcessor limits() {
      return new EarlyLimits();
    }
  }

  static class EarlyLimits implements InstantiationAwareBeanPostProcessor {
    @Override
    public boolean postProcessAfterInstantiation(Object bean, String name) {
      if (bean instanceof AdjustedPool pool) {
        pool.limit = 100;
      }
      return true;
    }
  }

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '"',
      value = {
        "pool.size, 11, 'pool.size' is invalid: 11 exceeds 10",
        "login.password, abc, 'login.password' is invalid"
      })
  void shouldRejectWhatTheValidatorOfABeanRefuses(String key, String value, String reason)
      throws Exception {
    try (var context = start(Validating.class)) {
      writer.edit().put(key, value).commit();

      assertEquals(List.of(reason), awaitRejections());
      assertNull(context.getEnvironment().getProperty(key));
    }
  }

  @Test
  void shouldAcceptValidValuesAndThoseThatOnlyAnInjectedValueAllows() throws Exception {
    try (var context = start(Validating.class)) {
      writer.edit().put("pool.size", 10).put("injected.size", 50).commit();

      awaitValue(context, "injected.size", "50");
    }
  }

  @Test
  void shouldIgnoreAValidatorThatRefusesACopyWithTheValuesInUse() throws Exception {
    writer.edit().put("adjusted.size", 20).commit();
    try (var context = start(Adjusting.class)) {
      assertEquals(20, context.getBean(AdjustedPool.class).getSize());

      writer.edit().put("adjusted.size", 30).commit();

      awaitValue(context, "adjusted.size", "30");
    }
  }

  @Test
  void shouldIgnoreAValidatorWhoseBeanHasStateThatItsCopyLacks() throws Exception {
    try (var context = start(Adjusting.class)) {
      writer.edit().put("adjusted.size", 30).commit();

      awaitValue(context, "adjusted.size", "30");
    }
  }

  @ConfigurationProperties("jwt")
  record Jwt(Resource key, String url) implements Validator {
    @Override
    public boolean supports(Class<?> type) {
      return type == Jwt.class;
    }

    @Override
    public void validate(Object target, Errors errors) {
      if ((key != null && !key.exists()) || (url != null && !url.startsWith("http"))) {
        errors.reject("invalid");
      }
    }
  }

  @EnableConfigurationProperties(Jwt.class)
  static class Keys {}

  @EnableConfigurationProperties(Jwt.class)
  static class OwnConfigurer {
    @Bean
    static PropertySourcesPlaceholderConfigurer configurer() {
      var values = new Properties();
      values.put("backup.url", "http://backup");
      var configurer = new PropertySourcesPlaceholderConfigurer();
      configurer.setProperties(values);
      return configurer;
    }
  }

  static class UnusedConfigurer extends OwnConfigurer {
    @Bean
    static PropertySourcesPlaceholderConfigurer unused() {
      return new PropertySourcesPlaceholderConfigurer() {
        @Override
        public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {}
      };
    }
  }

  @Test
  void shouldAcceptAChangeBesideAConfigurerThatNeverRan() throws Exception {
    try (var context = start(UnusedConfigurer.class)) {
      writer.edit().put("jwt.url", "http://keys").commit();

      awaitValue(context, "jwt.url", "http://keys");
    }
  }

  @Test
  void shouldAcceptAResourceThatOnlyTheContextCanLoad() throws Exception {
    try (var context = start(Keys.class)) {
      writer.edit().put("jwt.key", "base64:aGVsbG8=").put("done", "yes").commit();

      awaitValue(context, "done", "yes");
    }
  }

  @ParameterizedTest
  @CsvSource({"${backup.url}", "${backup.url:}"})
  void shouldAcceptAPlaceholderOfTheApplicationsConfigurer(String value) throws Exception {
    try (var context = start(OwnConfigurer.class)) {
      writer.edit().put("jwt.url", value).put("done", "yes").commit();

      awaitValue(context, "done", "yes");
    }
  }

  @ConfigurationProperties("sale")
  static class Sale {
    static volatile boolean active;
    static volatile int percent;

    public void setActive(boolean value) {
      active = value;
    }

    public void setPercent(int value) {
      percent = value;
    }
  }

  @EnableConfigurationProperties(Sale.class)
  static class Selling {}

  @BeforeEach
  void resetStaticFields() {
    Sale.active = false;
    Sale.percent = 0;
  }

  @Test
  void shouldLeaveOnlyAcceptedValuesInStaticFields() throws Exception {
    writer.edit().put("sale.percent", 5).commit();
    var context = start(Selling.class);
    try (context) {
      writer.edit().put("sale.active", true).put("sale.percent", "half").commit();
      awaitRejections();
      Applications.await("the old values", () -> !Sale.active && Sale.percent == 5);

      writer.edit().put("sale.percent", 50).commit();
      Applications.await("the new values", () -> Sale.active && Sale.percent == 50);
    }
  }

  @Test
  void shouldLeaveNoRejectedValueInStaticFieldsAtStartup(@TempDir Path copies) throws Exception {
    String[] properties = {
      Applications.url(node),
      "spring.config.import=holdfast:shop",
      "holdfast.config.local-copy-dir=" + copies
    };
    writer.edit().put("sale.percent", 5).commit();
    Applications.start(Selling.class, properties).close();
    writer.edit().put("sale.active", true).put("sale.percent", "half").commit();

    Applications.start(Selling.class, properties).close();

    assertFalse(Sale.active);
    assertEquals(5, Sale.percent);
  }

  @ConfigurationProperties("queue")
  static class Queue extends Sized {
    @PostConstruct
    void check() {
      Assert.isTrue(getSize() > 0, "the size must be positive");
    }
  }

  @EnableConfigurationProperties(Queue.class)
  @ImportAutoConfiguration({
    RefreshAutoConfiguration.class,
    ConfigurationPropertiesRebinderAutoConfiguration.class
  })
  static class Refreshing {}

  private void awaitFailedBeans(String... beans) throws Exception {
    var expected = beans.length == 0 ? Map.of() : Map.of("shop-a", List.of(beans));
    Eventually.until(
        LONG,
        "the failed beans " + expected,
        () -> Reported.failedBeans(node.store(), "shop").equals(expected));
  }

  @ConfigurationProperties("topic")
  static class Topic extends Queue {}

  @EnableConfigurationProperties(Topic.class)
  static class RefreshingTwo extends Refreshing {}

  @Test
  void shouldRefreshTheOtherBeansAfterOneFails() throws Exception {
    try (var context = start(RefreshingTwo.class)) {
      writer.edit().put("queue.size", 0).put("topic.size", 0).commit();

      awaitFailedBeans(
          Stream.of(context.getBeanNamesForType(Queue.class)).sorted().toArray(String[]::new));
      assertEquals(2, context.getBeanNamesForType(Queue.class).length);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"queue.size", "sizes.small"})
  void shouldReportAFailedRefreshUntilItIsCorrected(String key) throws Exception {
    writer.edit().put("queue.size", "${sizes.small}").put("sizes.small", 5).commit();
    try (var context = start(Refreshing.class)) {
      writer.edit().put(key, 0).commit();
      awaitFailedBeans(context.getBeanNamesForType(Queue.class));
      assertEquals(List.of(), rejections());

      writer.edit().put(key, 6).commit();
      awaitFailedBeans();
    }
  }
}

package io.holdfast.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.config.ConfigWriter;
import io.holdfast.config.Fleet;
import io.holdfast.kv.BucketConfig;
import io.holdfast.locks.LockTimeoutException;
import io.holdfast.locks.Locks;
import io.holdfast.node.HoldfastNode;
import io.holdfast.testkit.Eventually;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.ObjectFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Scope;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** A placeholder in an annotation follows its setting, or is reported as needing a restart. */
@Timeout(60)
@Tag("extended")
class AnnotationSettingsTest {
  private static final Duration LONG = Duration.ofSeconds(20);

  private HoldfastNode node;
  private ConfigWriter writer;

  @BeforeEach
  void startNode() throws Exception {
    node = HoldfastNode.builder().memory().listen(0).start();
    writer =
        ConfigWriter.on(node.store().createBucket(BucketConfig.builder("shop").history(9).build()));
  }

  @AfterEach
  void stopNode() {
    node.close();
  }

  static class Mailing {
    @Value("${mail.max-size:1}")
    int size;

    @Value("${mail.followed:1}")
    volatile int followed;

    @Value("${mail.url}")
    String url = "";

    @Value("${random.uuid}")
    String id = "";

    @Autowired Environment environment;

    Mailing(@Value("${mail.sender:a}") String sender) {}

    @Scheduled(cron = "${mail.cron}")
    void send() {}

    @EventListener
    void follow(ConfigChangedEvent event) {
      followed = environment.getProperty("mail.followed", Integer.class, 1);
    }
  }

  @EnableScheduling
  @Import(Mailing.class)
  static class Copies {
    @Bean
    @Lazy
    StringBuilder late(@Value("${late:1}") String text) {
      return new StringBuilder(text);
    }

    @Bean
    @Scope("prototype")
    StringBuilder fresh(@Value("${fresh:1}") String text) {
      return new StringBuilder(text);
    }
  }

  @Test
  void shouldReportCopiedValuesUntilTheyAreSetBack() throws Exception {
    long first = writer.edit().put("mail.cron", "0 0 3 * * *").put("mail.host", "a").commit();
    try (var context = start(Copies.class, "mail.url=smtp://${mail.host}")) {
      context.getBean("fresh");
      writer
          .edit()
          .put("mail.cron", "-")
          .put("mail.maxSize", 2)
          .put("mail.host", "b")
          .put("mail.sender", "b")
          .put("mail.followed", 2)
          .put("fresh", 2)
          .put("late", 2)
          .put("unused", 2)
          .commit();
      awaitRestartOf("mail.cron", "mail.host", "mail.maxSize", "mail.sender");

      assertEquals("2", context.getBean("late").toString());
      writer.rollBack(first, "mail.>");
      awaitRestartOf();

      writer.edit().put("late", 3).put("mail.sender", "a").commit();
      awaitRestartOf("late");
    }
  }

  static class Limits {
    final List<ObjectFactory<Integer>> providers = new ArrayList<>();

    @Value("${limit:1}")
    ObjectProvider<Integer> field;

    Limits(@Value("${limit:1}") ObjectFactory<Integer> parameter, @Value("${copied:1}") int copy) {
      providers.add(parameter);
    }

    @Value("${limit:1}")
    void setLimit(ObjectProvider<Integer> limit) {
      providers.add(limit);
    }
  }

  @Test
  void shouldNotReportAValueThatAProviderReadsAtEachCall() throws Exception {
    try (var context = start(Limits.class)) {
      writer.edit().put("limit", 2).put("copied", 2).commit();

      awaitRestartOf("copied");
      Limits limits = context.getBean(Limits.class);
      assertEquals(2, limits.field.getObject());
      assertEquals(List.of(2, 2), limits.providers.stream().map(ObjectFactory::getObject).toList());
    }
  }

  static class Payments {
    @DistributedLock(name = "${pay.lock}", timeout = "${pay.wait:20ms}", atMost = "${pay.max:1m}")
    public void pay() {}
  }

  @Test
  void shouldFollowTheTimeoutOfALockButKeepItsName() throws Exception {
    writer.edit().put("pay.lock", "old").commit();
    try (var context = start(Payments.class)) {
      assertEquals(Duration.ofMillis(20), timeoutOf(context));

      writer.edit().put("pay.wait", "30ms").put("pay.lock", "new").commit();

      awaitRestartOf("pay.lock");
      assertEquals(Duration.ofMillis(30), timeoutOf(context));
    }
  }

  @Test
  void shouldRejectWhatALockCannotUseAndStartWithTheLastValidValues() throws Exception {
    long valid =
        writer.edit().put("pay.lock", "old").put("pay.wait", "30ms").put("other", 1).commit();
    try (var context = start(Payments.class)) {
      writer.edit().put("pay.max", "0s").commit();
      assertTrue(awaitRejectionOf("pay.max").contains("1 ms to 365 days"));

      writer.edit().delete("pay.max").delete("pay.lock").commit();
      assertTrue(awaitRejectionOf("pay.lock").contains("has no value"));

      writer.rollBack(valid);
      writer.edit().put("pay.wait", "soon").commit();
      String reason = awaitRejectionOf("pay.wait");
      assertTrue(reason.contains("@DistributedLock on Payments.pay: 'soon'"), reason);
      assertEquals(Duration.ofMillis(30), timeoutOf(context));
      writer.edit().put("other", 2).commit();
    }

    try (var context = start(Payments.class)) {
      assertEquals(Duration.ofMillis(30), timeoutOf(context));
      awaitRejectionOf("pay.wait");
    }
  }

  static class Shards {
    static final Set<String> seen = ConcurrentHashMap.newKeySet();

    @Partitioned(set = "s", partitions = "${shards}", refresh = "20ms", idlePause = "${pause:1s}")
    public void work(String shard) {
      seen.add(shard);
    }
  }

  @Test
  void shouldFollowThePartitionsAndReportTheIdlePause() throws Exception {
    writer.edit().put("shards", "{'a'}").commit();
    try (var _ = start(Shards.class)) {
      writer.edit().put("shards", "{'a', 'b'}").put("pause", "2s").commit();
      awaitRestartOf("pause");
      Applications.await("the new partition", () -> Shards.seen.contains("b"));

      writer.edit().put("shards", "{'a', ").commit();
      assertTrue(awaitRejectionOf("shards").contains("@Partitioned on Shards.work"));
    }
  }

  private Duration timeoutOf(ConfigurableApplicationContext context) throws Exception {
    try (var other = Locks.on(node.store());
        var _ = other.mutex("old").acquire(LONG)) {
      return assertThrows(LockTimeoutException.class, context.getBean(Payments.class)::pay)
          .timeout();
    }
  }

  private void awaitRestartOf(String... keys) throws Exception {
    Eventually.until(
        LONG,
        "a needed restart for " + List.of(keys),
        () ->
            Reported.needingRestart(node.store(), "shop")
                .getOrDefault("shop-a", List.of())
                .equals(List.of(keys)));
  }

  private String awaitRejectionOf(String key) throws Exception {
    Eventually.until(
        LONG, "a rejection of " + key, () -> rejections().keySet().equals(Set.of(key)));
    return rejections().getOrDefault(key, "");
  }

  private Map<String, String> rejections() throws InterruptedException {
    var reasons = new TreeMap<String, String>();
    Fleet.of(node.store(), "shop")
        .instances()
        .forEach(each -> each.refusals().forEach((key, why) -> reasons.put(key, why.reason())));
    return reasons;
  }

  private ConfigurableApplicationContext start(Class<?> beans, String... more) {
    var properties = new ArrayList<>(List.of(more));
    properties.addAll(
        List.of(Applications.url(node), "spring.config.import=holdfast:shop", "holdfast.owner=a"));
    return Applications.start(beans, properties.toArray(String[]::new));
  }
}

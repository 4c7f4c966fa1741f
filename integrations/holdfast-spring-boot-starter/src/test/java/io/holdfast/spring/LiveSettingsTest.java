package io.holdfast.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.config.Audience;
import io.holdfast.config.ConfigWriter;
import io.holdfast.config.Fleet;
import io.holdfast.config.Rollout;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.node.HoldfastNode;
import io.holdfast.testkit.Eventually;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Name;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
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

  @ConfigurationProperties("limits")
  static class Limits {
    private final Map<String, Integer> tenants = new HashMap<>();
    private volatile int maxParallel = 8;

    public int getMaxParallel() {
      return maxParallel;
    }

    public void setMaxParallel(int maxParallel) {
      this.maxParallel = maxParallel;
    }

    public Map<String, Integer> getTenants() {
      return tenants;
    }
  }

  @EnableConfigurationProperties(Limits.class)
  @ImportAutoConfiguration({
    RefreshAutoConfiguration.class,
    ConfigurationPropertiesRebinderAutoConfiguration.class
  })
  static class Rebinding {}

  @BeforeEach
  void startNode() throws Exception {
    node = HoldfastNode.builder().memory().listen(0).start();
    bucket = node.store().createBucket(BucketConfig.builder("shop").history(5).build());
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
  void shouldRefuseAStagedChangeThatABeanReadsThroughAPlaceholder() throws Exception {
    writer.edit().put("mail.port", "${ports.smtp}").put("ports.smtp", 25).commit();
    var rollout = Rollout.on(bucket);
    try (var context = start(Mailing.class)) {
      rollout.stage(writer.edit().put("ports.smtp", "many"), Audience.percent(100));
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
    try (var log = new CapturedLog();
        var context =
            Applications.start(
                Mailing.class,
                Applications.url(node),
                "spring.config.location=" + directory.toUri(),
                "spring.profiles.active=live")) {
      writer.edit().put("size", 2).put("mail.port", 587).commit();
      for (String warning :
          new String[] {"'size' in bucket 'shop' has no effect", "needs a restart"}) {
        Applications.await(warning, () -> log.count(warning) > 0);
      }
      assertEquals(25, context.getBean(Mail.class).port());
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

  /** Spring Boot 4 cannot list the loggers of java.util.logging after one was collected. */
  @Test
  void shouldChangeALogLevelAfterAnotherLoggerWasCollected() throws Exception {
    Logger kept = Logger.getLogger("shop.kept");
    var context = start(Mailing.class);
    try (context) {
      IntStream.range(0, 5_000)
          .mapToObj(i -> Logger.getLogger("shop.unused." + i))
          .toList()
          .forEach(each -> each.setLevel(Level.OFF));
      System.gc();
      writer.edit().put("logging.level.shop.kept", "debug").commit();
      Applications.await("the change", () -> Level.FINE.equals(kept.getLevel()));
    }
  }

  @Test
  void shouldChangeALogLevelForWhichSpringHasNoName() throws Exception {
    Logger finer = Logger.getLogger("shop.finer");
    var context = start(Mailing.class);
    try (context) {
      finer.setLevel(Level.FINER);
      writer.edit().put("logging.level.shop.finer", "warn").commit();
      Applications.await("the change", () -> Level.WARNING.equals(finer.getLevel()));
    } finally {
      finer.setLevel(null);
    }
  }

  @Test
  void shouldChangeTheLevelsOfLoggersAndGroupsWithoutSpringCloud() throws Exception {
    Logger billing = Logger.getLogger("shop.billing");
    Logger member = Logger.getLogger("shop.member");
    var context =
        start(Mailing.class, "logging.group.team=shop.member", "logging.level.shop.billing=error");
    try (context) {
      writer
          .edit()
          .put("logging.level.shop.billing", "debug")
          .put("logging.level.team", "off")
          .put("logging.level.shop.a", "loud")
          .commit();
      Applications.await(
          "the levels",
          () -> Level.FINE.equals(billing.getLevel()) && Level.OFF.equals(member.getLevel()));

      writer.edit().delete("logging.level.shop.billing").commit();
      Applications.await(
          "the application's own level", () -> Level.SEVERE.equals(billing.getLevel()));
    }
  }

  private void awaitRestartKeys(String... keys) throws Exception {
    Eventually.until(
        Duration.ofSeconds(20),
        "a restart for " + List.of(keys),
        () -> restartKeys().equals(List.of(keys)));
  }

  private List<String> restartKeys() throws InterruptedException {
    return Reported.needingRestart(node.store(), "shop").values().stream()
        .flatMap(List::stream)
        .toList();
  }

  @Test
  void shouldReportAChangeThatABeanCannotFollowUntilItIsUndone() throws Exception {
    var context = start(Mailing.class);
    try (context) {
      writer.edit().put("mail.port", 587).put("mail.unread", 1).commit();
      awaitRestartKeys("mail.port");

      writer.edit().put("mail.port", 25).commit();
      awaitRestartKeys();
    }
  }

  /** Spring Cloud 5.1 removes the entry of a map, and 4.3 does not. */
  @Test
  void shouldFollowARollbackOrReportIt() throws Exception {
    long good = writer.edit().put("mail.port", 26).commit();
    try (var log = new CapturedLog();
        var context = start(Rebinding.class)) {
      Limits limits = context.getBean(Limits.class);
      var changes = new Semaphore(0);
      context.addApplicationListener(ApplicationListener.forPayload(event -> changes.release()));
      writer.edit().put("limits.max-parallel", 500).put("limits.tenants.eu.west", 3).commit();
      Applications.await("the change", () -> limits.getMaxParallel() == 500);
      changes.acquire();
      assertEquals(0, log.count("needs a restart"));

      writer.rollBack(good);
      changes.acquire();

      var kept = new ArrayList<String>();
      if (!limits.getTenants().isEmpty()) {
        kept.add("limits.tenants.eu.west");
      }
      Applications.await("the default", () -> limits.getMaxParallel() == 8);
      awaitRestartKeys(kept.toArray(String[]::new));
      assertEquals(kept.size(), log.count("needs a restart"));
    }
  }

  @ConfigurationProperties("export")
  static class Export {
    private volatile int threads;
    private volatile int batch = 10;
    private volatile Duration timeout = Duration.ZERO;

    @PostConstruct
    void fillIn() {
      threads = threads == 0 ? 4 : threads;
      timeout = timeout.isZero() ? Duration.ofSeconds(3) : timeout;
    }

    public int getThreads() {
      return threads;
    }

    public void setThreads(int threads) {
      this.threads = threads;
    }

    public int getBatch() {
      return batch;
    }

    public void setBatch(int batch) {
      this.batch = batch;
    }

    public Duration getTimeout() {
      return timeout;
    }

    public void setTimeout(Duration timeout) {
      this.timeout = timeout;
    }
  }

  @ConfigurationProperties("audit")
  static class Audit {
    @Value("true")
    private volatile boolean enabled;

    private volatile int days;
    private volatile int hours;
    private volatile int hoursPerDay = 24;
    private volatile String summary;
    private volatile boolean needsDays;

    @PostConstruct
    void derive() {
      if (needsDays && days == 0) {
        throw new IllegalStateException("no days");
      }
      hours = hoursPerDay * days;
      summary = days + " x " + hoursPerDay;
    }

    public int getHoursPerDay() {
      return hoursPerDay;
    }

    public void setHoursPerDay(int hoursPerDay) {
      this.hoursPerDay = hoursPerDay;
    }

    public int getDays() {
      return days;
    }

    public void setDays(int days) {
      this.days = days;
    }

    public boolean isEnabled() {
      return enabled;
    }

    public void setEnabled(boolean enabled) {
      this.enabled = enabled;
    }
  }

  @ConfigurationProperties("retry")
  static class Retry {
    private volatile int count;

    public int getCount() {
      return count;
    }

    public void setCount(int count) {
      this.count = count;
    }
  }

  @ConfigurationProperties("poller")
  static class Poller {
    private final AtomicInteger running = new AtomicInteger();
    private volatile boolean on;

    @PostConstruct
    void start() {
      running.addAndGet(on ? 1 : 0);
    }

    @PreDestroy
    void stop() {
      running.addAndGet(on ? -1 : 0);
    }

    public boolean isOn() {
      return on;
    }

    public void setOn(boolean on) {
      this.on = on;
    }
  }

  @EnableConfigurationProperties({Export.class, Audit.class, Retry.class, Poller.class})
  static class Initialized {}

  @Import(Initialized.class)
  static class InitializedAndRebinding extends Rebinding {}

  @Test
  void shouldRestoreAZeroThatTheInitializedBeanHadBeforeTheOverride() throws Exception {
    long good = writer.edit().put("mail.port", 26).commit();
    try (var context = start(InitializedAndRebinding.class)) {
      Audit audit = context.getBean(Audit.class);
      for (int days : List.of(7, 30)) {
        writer.edit().put("audit.days", days).put("audit.hours-per-day", 8).commit();
        Applications.await("the override", () -> audit.getDays() == days);
      }
      writer.rollBack(good);
      Applications.await(
          "the default", () -> audit.getDays() == 0 && audit.summary.equals("0 x 24"));
      awaitRestartKeys();
    }
  }

  @Test
  void shouldWarnThatDerivedValuesMayOutlastARollback() throws Exception {
    long good = writer.edit().put("mail.port", 26).commit();
    try (var log = new CapturedLog();
        var context = start(InitializedAndRebinding.class)) {
      writer.edit().put("audit.days", 7).put("retry.count", 3).commit();
      Applications.await("the override", () -> context.getBean(Retry.class).getCount() == 3);
      writer.rollBack(good);
      Applications.await("the default", () -> context.getBean(Retry.class).getCount() == 0);

      assertEquals(1, log.count("'audit.days'", "may need a restart"));
      assertEquals(1, log.count("may need a restart"));
      awaitRestartKeys();
    }
  }

  @Test
  void shouldLetACleanupSeeTheOverrideThatItUndoes() throws Exception {
    long good = writer.edit().put("mail.port", 26).commit();
    try (var context = start(InitializedAndRebinding.class, "poller.on=false")) {
      Poller poller = context.getBean(Poller.class);
      writer.edit().put("poller.on", true).commit();
      Applications.await("the start", () -> poller.running.get() == 1);

      writer.rollBack(good);

      Applications.await("the stop", () -> !poller.isOn() && poller.running.get() == 0);
    }
  }

  @Test
  void shouldNotInitializeABeanWithOnlySomeOfItsDefaults() throws Exception {
    assumeTrue(SpringBootVersion.getVersion().startsWith("3."), "Spring Cloud 5.1 restores them");
    long good = writer.edit().put("mail.port", 26).commit();
    try (var context = start(InitializedAndRebinding.class)) {
      Audit audit = context.getBean(Audit.class);
      writer.edit().put("audit.days", 7).put("audit.enabled", false).commit();
      Applications.await("the override", () -> audit.hours == 7 * 24);

      writer.rollBack(good);

      awaitRestartKeys("audit.days", "audit.enabled");
      assertEquals("7 x 24", audit.summary);
    }
  }

  @Test
  void shouldKeepAndReportAnOverrideIfTheBeanRejectsItsDefault() throws Exception {
    assumeTrue(SpringBootVersion.getVersion().startsWith("3."), "Spring Cloud 5.1 restores it");
    long good = writer.edit().put("mail.port", 26).commit();
    try (var context = start(InitializedAndRebinding.class)) {
      Audit audit = context.getBean(Audit.class);
      writer.edit().put("audit.days", 7).commit();
      Applications.await("the override", () -> audit.hours == 7 * 24);
      audit.needsDays = true;

      writer.rollBack(good);

      awaitRestartKeys("audit.days");
      assertEquals(7, audit.getDays());
    }
  }

  /** Spring Cloud 5.1 restores the defaults itself, and 4.3 does not. */
  @Test
  void shouldRestoreOnlyTheDefaultsThatInitializationCannotChange() throws Exception {
    long good = writer.edit().put("mail.port", 26).commit();
    try (var context = start(InitializedAndRebinding.class)) {
      var changes = new Semaphore(0);
      context.addApplicationListener(ApplicationListener.forPayload(event -> changes.release()));
      writer
          .edit()
          .put("export.threads", 16)
          .put("export.timeout", "9s")
          .put("export.batch", 20)
          .put("audit.enabled", false)
          .put("retry.count", 3)
          .commit();
      changes.acquire();
      writer.rollBack(good);
      Applications.await("a true default of 0", () -> context.getBean(Retry.class).getCount() == 0);
      changes.acquire();

      Export export = context.getBean(Export.class);
      Applications.await("a positive default", () -> export.getBatch() == 10);
      var kept = new ArrayList<String>();
      if (!context.getBean(Audit.class).isEnabled()) {
        kept.add("audit.enabled");
      }
      if (export.getThreads() != 4) {
        kept.addAll(List.of("export.threads", "export.timeout"));
        assertEquals(16, export.getThreads());
        assertEquals(Duration.ofSeconds(9), export.getTimeout());
      }
      awaitRestartKeys(kept.toArray(String[]::new));
    }
  }

  @Test
  void shouldNeedNoRestartAfterTheRollbackOfAChangeThatABeanNeverSaw() throws Exception {
    long good = writer.edit().put("mail.port", 26).commit();
    var context = start(Initialized.class);
    try (context) {
      writer.edit().put("audit.days", 3).commit();
      awaitRestartKeys("audit.days");
      writer.rollBack(good);
      awaitRestartKeys();
    }
  }

  /** Has no {@code equals}, and hides its value. */
  public static final class Secret {
    public Secret(String value) {}

    @Override
    public String toString() {
      return "****";
    }
  }

  @ConfigurationProperties("pay")
  record Pay(Secret key, @Name("default") String provider, Duration timeout) {}

  @EnableConfigurationProperties(Pay.class)
  static class Paying extends Rebinding {}

  @Test
  void shouldReportTheHiddenAndRenamedComponentsOfARecord() throws Exception {
    long good = writer.edit().put("pay.key", "old").put("pay.timeout", "1s").commit();
    var context = start(Paying.class);
    try (context) {
      writer
          .edit()
          .put("pay.key", "new")
          .put("pay.default", "new")
          .put("pay.timeout", "1000ms")
          .put("pay.mistyped", 1)
          .commit();
      awaitRestartKeys("pay.default", "pay.key");
      writer.rollBack(good);
      awaitRestartKeys();
    }
  }

  @Test
  void shouldRefuseAStagedDeletionAlsoAfterARestart(@TempDir Path copies) throws Exception {
    writer.edit().delete("mail.port").put("SMTP", 25).commit();
    String[] properties = {"mail.port=${SMTP}", "holdfast.config.local-copy-dir=" + copies};
    start(Mailing.class, properties).close();
    Rollout.on(bucket).stage(writer.edit().delete("SMTP"), Audience.percent(100));
    var context = start(Mailing.class, properties);
    try (context) {
      awaitRefusal();
    }
  }

  @Test
  void shouldRefuseAStagedDeletionAtAFirstStart() throws Exception {
    writer.edit().put("mail.port", "${SMTP}").put("SMTP", 25).commit();
    Rollout.on(bucket).stage(writer.edit().delete("SMTP"), Audience.percent(100));
    var context = start(Mailing.class);
    try (context) {
      awaitRefusal();
    }
  }

  @Test
  void shouldNotRestoreALevelThatTheApplicationHasSinceReset() throws Exception {
    Logger logger = Logger.getLogger("shop.temporary");
    var context = start(Mailing.class);
    try (context) {
      for (Level own : Arrays.asList(Level.FINEST, null)) {
        logger.setLevel(own);
        writer.edit().put("logging.level.shop.temporary", "error").commit();
        Applications.await("the change", () -> Level.SEVERE.equals(logger.getLevel()));
        writer.edit().delete("logging.level.shop.temporary").commit();
        Applications.await("the deletion", () -> !Level.SEVERE.equals(logger.getLevel()));

        assertEquals(own, logger.getLevel());
      }
    }
  }

  @Test
  void shouldStartWithMistypedLevelsWarnAndApplyTheValidOnes() throws Exception {
    Logger valid = Logger.getLogger("shop.valid");
    Logger typo = Logger.getLogger("shop.typo");
    writer
        .edit()
        .put("verbosity", "debug")
        .put("logging.level.shop.valid", "${verbosity}")
        .put("logging.level.shop.typo", "warning")
        .put("logging.level[shop.bracketed]", "loud")
        .commit();
    try (var log = new CapturedLog();
        var context = start(Mailing.class, "logging.level.shop.typo=error")) {
      assertEquals(Level.FINE, valid.getLevel());
      assertEquals(Level.SEVERE, typo.getLevel());
      assertEquals("warning", context.getEnvironment().getProperty("logging.level.shop.typo"));
      Applications.await("the warnings", () -> log.count("Cannot apply 'logging.level") == 2);

      writer.edit().put("logging.level.shop.typo", "warn").commit();
      Applications.await("the correction", () -> Level.WARNING.equals(typo.getLevel()));
    }
  }

  @Test
  void shouldRestoreALevelAfterAMistypedOne() throws Exception {
    Logger logger = Logger.getLogger("shop.mistyped");
    try (var context = start(Mailing.class)) {
      var changes = new Semaphore(0);
      context.addApplicationListener(ApplicationListener.forPayload(event -> changes.release()));
      logger.setLevel(Level.WARNING);
      for (String level : List.of("verbose", "debug", " ", "debug")) {
        writer.edit().put("logging.level.shop.mistyped", level).commit();
        changes.acquire();
      }
      writer.edit().delete("logging.level.shop.mistyped").commit();
      changes.acquire();

      assertEquals(Level.WARNING, logger.getLevel());
    }
  }

  @Test
  void shouldResetAGroupThatHasAMemberWithAMistypedLevel() throws Exception {
    var loggers = List.of(Logger.getLogger("team.a"), Logger.getLogger("team.b"));
    var context = start(Mailing.class, "logging.group.both=team.a,team.b");
    try (context) {
      writer.edit().put("logging.level.both", "debug").put("logging.level.team.a", "loud").commit();
      Applications.await("the change", () -> Level.FINE.equals(loggers.get(1).getLevel()));

      writer.edit().delete("logging.level.both").commit();

      Applications.await(
          "the reset", () -> loggers.stream().allMatch(each -> each.getLevel() == null));
    }
  }

  private void awaitRefusal() throws Exception {
    var change = Rollout.on(bucket).staged().orElseThrow();
    Eventually.until(
        Duration.ofSeconds(20),
        "the refusal",
        () -> !Fleet.of(node.store(), "shop").refusalsOf(change).isEmpty());
  }

  @Test
  void shouldRestoreTheLevelsOfTheRootAndOfAGroupsMembers() throws Exception {
    Logger root = Logger.getLogger("");
    Logger byProperty = Logger.getLogger("shop.x");
    Logger byCode = Logger.getLogger("shop.y");
    long good = writer.edit().put("mail.port", 26).commit();
    var context =
        start(Mailing.class, "logging.group.pair=shop.x,shop.y", "logging.level.shop.x=error");
    Level before = root.getLevel();
    try (context) {
      root.setLevel(Level.WARNING);
      byCode.setLevel(Level.OFF);
      writer.edit().put("logging.level.root", "error").put("logging.level.pair", "debug").commit();
      Applications.await("the change", () -> Level.SEVERE.equals(root.getLevel()));
      assertEquals(Level.FINE, byCode.getLevel());

      writer.rollBack(good);
      Applications.await("the root's level", () -> Level.WARNING.equals(root.getLevel()));
      assertEquals(Level.SEVERE, byProperty.getLevel());
      assertEquals(Level.OFF, byCode.getLevel());
    } finally {
      root.setLevel(before);
    }
  }

  @Test
  void shouldReportADeletedLevelThatHidTheLoggingFilesAtStartup(@TempDir Path directory)
      throws Exception {
    Path file = directory.resolve("logging.properties");
    Files.writeString(file, "shop.z.level=WARNING");
    Logger logger = Logger.getLogger("shop.z");
    writer.edit().put("logging.level.shop.z", "debug").commit();
    var context = start(Mailing.class, "logging.config=" + file);
    try (context) {
      writer.edit().put("logging.level.shop.z", "error").commit();
      Applications.await("the change", () -> Level.SEVERE.equals(logger.getLevel()));
      writer.edit().delete("logging.level.shop.z").commit();
      awaitRestartKeys("logging.level.shop.z");
      assertNull(logger.getLevel());

      writer.edit().put("logging.level.shop.z", "warn").commit();
      awaitRestartKeys();
    }
  }
}

package io.holdfast.cli.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.cli.CommandsOnAServer;
import io.holdfast.config.Audience;
import io.holdfast.config.ConfigView;
import io.holdfast.config.ConfigWriter;
import io.holdfast.config.Fleet;
import io.holdfast.config.Rollout;
import io.holdfast.config.internal.view.DefaultConfigView;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.testkit.Eventually;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
@Tag("extended")
class WaitOptionTest {
  private final CommandsOnAServer config = new CommandsOnAServer("config");
  private Bucket bucket;
  private ConfigView view;

  @BeforeEach
  void startInstance() throws Exception {
    bucket = config.store().createBucket(BucketConfig.of("app"));
    view = ConfigView.on(config.store(), "app", options -> options.instance("web-1"));
    var _ = view.value("port", 1);
    Eventually.until(
        Duration.ofSeconds(20),
        "the report",
        () -> !Fleet.of(config.store(), "app").instances().isEmpty());
  }

  @AfterEach
  void stop() throws Exception {
    view.close();
    config.close();
  }

  @Test
  void shouldFailWhileAnInstanceRejectsTheChange(@TempDir Path folder) throws Exception {
    assertEquals(1, config.run("set", "app", "--wait", "port=many"));
    assertTrue(config.printed().contains("rejects revision 1: 'port' is 'many'"), config.printed());
    assertEquals(1, config.run("status", "app", "--check"));
    assertEquals(0, config.run("status", "app"));

    Path file = Files.writeString(folder.resolve("app.properties"), "port=25");
    assertEquals(0, config.run("import", "app", file.toString(), "--wait"));
    assertEquals(0, config.run("status", "app", "--check"));
  }

  @Test
  void shouldFailUntilAFrameworkHasJudgedTheChange() throws Exception {
    var judging = (DefaultConfigView) view;
    judging.reportJudged(view.snapshot());

    assertEquals(1, config.run("set", "app", "port=25", "--wait", "--wait-timeout=3s"));
    assertTrue(config.printed().contains("revision 0, behind"), config.printed());

    judging.reportJudged(view.snapshot());
    assertEquals(0, config.run("set", "app", "port=25", "--wait"));
  }

  @Test
  void shouldFailIfAStagedChangeHidesTheChange() throws Exception {
    Rollout.on(bucket).stage(ConfigWriter.on(bucket).edit().put("port", 2), Audience.percent(100));

    assertEquals(1, config.run("set", "app", "port=25", "--wait"));
    assertTrue(config.errors().contains("hides it from some instances"), config.errors());
  }

  @Test
  void shouldWriteNothingIfTheTimeoutWouldBeIgnored() throws Exception {
    assertEquals(2, config.run("set", "app", "port=25", "--wait-timeout=3s"));
    assertEquals(Optional.empty(), bucket.get("port"));
  }
}

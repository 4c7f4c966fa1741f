package io.holdfast.cli.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.cli.CommandsOnAServer;
import io.holdfast.config.ConfigView;
import io.holdfast.config.Fleet;
import io.holdfast.config.internal.view.DefaultConfigView;
import io.holdfast.kv.BucketConfig;
import io.holdfast.testkit.Eventually;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@Tag("extended")
class RestartStatusTest {
  @Test
  void shouldShowTheKeysThatNeedARestartWithoutCountingThemAsRejected() throws Exception {
    try (var config = new CommandsOnAServer("config")) {
      config.store().createBucket(BucketConfig.of("app"));
      try (var view = ConfigView.on(config.store(), "app", options -> options.instance("web-1"))) {
        ((DefaultConfigView) view).reportNeedRestart(List.of("mail.host", "mail.port"));

        Eventually.until(
            Duration.ofSeconds(20),
            "the report",
            () ->
                config
                    .done("status", "app")
                    .contains("0 of 1 instances up to date, 1 needs a restart\n"));

        String text = config.done("status", "app");
        assertTrue(text.endsWith("  needs a restart to apply mail.host, mail.port\n"), text);
        String json = config.done("status", "app", "--json");
        assertTrue(json.contains("\"needsRestart\":[\"mail.host\",\"mail.port\"]"), json);
        assertEquals(Map.of(), Fleet.of(config.store(), "app").instances().get(0).refusals());
      }
    }
  }

  @Test
  void shouldNotCountAnInstanceWithAFailedRefreshAsUpToDate() throws Exception {
    try (var config = new CommandsOnAServer("config")) {
      config.store().createBucket(BucketConfig.of("app"));
      try (var view = ConfigView.on(config.store(), "app", options -> options.instance("web-1"))) {
        ((DefaultConfigView) view).reportFailedBeans(() -> List.of("mail"));

        Eventually.until(
            Duration.ofSeconds(20),
            "the report",
            () -> config.done("status", "app").contains("revision 0, refresh failed\n"));

        String text = config.done("status", "app");
        assertTrue(text.contains("0 of 1 instances up to date, 1 failed to refresh\n"), text);
        assertTrue(text.contains("  failed to refresh bean 'mail'"), text);
        String json = config.done("status", "app", "--json");
        assertTrue(json.contains("\"failedBeans\":[\"mail\"]"), json);
      }
    }
  }
}

package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.config.ConfigView.State;
import io.holdfast.config.internal.rollout.InstanceReports;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.simulation.SimulatedClient;
import io.holdfast.simulation.SimulatedWorld;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Tests the instance reports over a simulated network. */
class FleetTest {
  private static final Duration SOON = Duration.ofSeconds(5);

  private final SimulatedWorld world = SimulatedWorld.of(11);
  private final SettingsWriter settings = new SettingsWriter(world);
  private final SimulatedClient first = world.client("first");
  private final SimulatedClient second = world.client("second");

  private ConfigView start(SimulatedClient client, String name) {
    return ConfigView.connecting(
        client::store,
        SettingsWriter.BUCKET,
        ConfigOptions.on(client.scheduler())
            .checkInterval(Duration.ofSeconds(1))
            .closeTimeout(Duration.ZERO)
            .instance(name, Map.of("zone", "eu=1")));
  }

  private Fleet fleet() {
    return settings.get(Fleet.ofAsync(world.server().store(), SettingsWriter.BUCKET));
  }

  private String revisions() {
    var fleet = fleet();
    return fleet.instances().stream()
            .map(each -> each.instance().name() + " " + each.revision())
            .collect(Collectors.joining(", "))
        + " of "
        + fleet.revision();
  }

  /** Like a command that exits immediately. */
  @Test
  void shouldWriteNothingForAnInstanceThatIsClosedBeforeItsFirstReport() {
    settings.write("limit", "7");
    var view = start(first, "web-1");
    world.time().advance(Duration.ofSeconds(1));
    assertEquals(ConfigView.State.CURRENT, view.state());

    view.close();
    world.time().advance(SOON);

    assertNull(world.server().view().bucket(SettingsWriter.BUCKET + "-instances"));
  }

  @Test
  void shouldReportTheRevisionOfEachInstance() {
    assertEquals(" of 0", revisions());
    settings.write("limit", "7");
    start(first, "web-1");
    start(second, "web-2");
    world.time().advance(SOON);
    assertEquals("web-1 1, web-2 1 of 1", revisions());
    assertEquals(Map.of("zone", "eu=1"), fleet().instances().get(0).instance().labels());

    second.disconnect();
    settings.write("limit", "8");
    world.time().advance(SOON);
    assertEquals("web-1 2, web-2 1 of 2", revisions());

    second.reconnect();
    world.time().advance(Duration.ofSeconds(30));
    assertEquals("web-1 2, web-2 2 of 2", revisions());
  }

  @Test
  void shouldReportWhichInstanceRejectsWhichValue() {
    var view = start(first, "web-1");
    view.value("limit", 1);
    view.value("db.password", Codec.text().checked(text -> text.length() > 9, "long"), "");
    settings.write("limit", "many\n");
    settings.write("db.password", "letmein");
    world.time().advance(SOON);

    var refusals = fleet().instances().get(0).refusals();
    assertEquals(List.of("db.password", "limit"), List.copyOf(refusals.keySet()));
    var limit = Objects.requireNonNull(refusals.get("limit"));
    assertEquals(1, limit.revision());
    assertTrue(limit.reason().startsWith("'limit' is 'many"), limit::reason);
    assertTrue(!refusals.toString().contains("letmein"), refusals::toString);

    settings.write("limit", "7");
    settings.write("db.password", "letmeinplease");
    world.time().advance(SOON);
    assertEquals(Map.of(), fleet().instances().get(0).refusals());
  }

  @Test
  void shouldReportAnInstanceAsStaleAfterItsBucketIsDeleted() {
    start(first, "web-1");
    settings.write("limit", "7");
    world.time().advance(SOON);
    settings.get(world.server().store().deleteBucketAsync(SettingsWriter.BUCKET));
    world.time().advance(SOON);
    var _ = new SettingsWriter(world);

    assertEquals(State.STALE, fleet().instances().get(0).state());
  }

  @Test
  void shouldUnlistAClosedInstanceAtOnceAndACrashedInstanceAfterItsTtl() {
    var closed = start(first, "closed");
    start(second, "died");
    world.time().advance(SOON);

    closed.close();
    second.disconnect();
    world.time().advance(SOON);
    assertEquals("died 0 of 0", revisions());

    world.time().advance(InstanceReports.TTL);
    assertEquals(" of 0", revisions());
  }

  @Test
  void shouldLimitReportWritesDuringFrequentChanges() {
    start(first, "web-1");
    world.time().advance(SOON);
    long before = reportsWritten();

    for (int i = 0; i < 100; i++) {
      settings.write("limit", Integer.toString(i));
    }
    world.time().advance(SOON);
    long afterChanges = reportsWritten();
    assertTrue(afterChanges - before <= 3, before + " to " + afterChanges);

    world.time().advance(Duration.ofMinutes(10));
    long kept = reportsWritten() - afterChanges;
    assertTrue(kept >= 18 && kept <= 20, () -> kept + " in ten minutes");
  }

  private long reportsWritten() {
    var reports =
        settings.get(InstanceReports.openBucket(world.server().store(), SettingsWriter.BUCKET));
    return settings.get(reports.statusAsync()).lastRevision();
  }

  @Test
  void shouldRejectInstanceReportingWithoutAStoreOrAValidName() {
    var options = ConfigOptions.on(world.time()).instance("web-1");

    assertThrows(InvalidArgumentException.class, () -> ConfigView.on(settings.bucket(), options));
    assertThrows(InvalidArgumentException.class, () -> options.instance("no name"));
  }
}

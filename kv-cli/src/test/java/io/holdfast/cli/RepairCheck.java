package io.holdfast.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.console.internal.ConsoleExtension;
import io.holdfast.console.internal.inspect.Problem.Kind;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.BucketStatus;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.cluster.ClusterStatus;
import io.holdfast.kv.internal.LockLayout;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.locks.Locks;
import io.holdfast.locks.MutexHandle;
import io.holdfast.net.access.AccessRules;
import io.holdfast.node.HoldfastNode;
import io.holdfast.node.internal.HttpAccess;
import io.holdfast.node.internal.HttpExtension;
import io.holdfast.testkit.Eventually;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Clock;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Fails a test that is marked {@link Repairs} unless it has seen each of its kinds in the gauge,
 * and has run the printed command beside a {@link HealthyClient}. One such test runs at a time.
 */
public final class RepairCheck implements BeforeEachCallback, AfterEachCallback {
  private static final Duration LONG = Duration.ofSeconds(50);
  private static final HttpClient HTTP = HttpClient.newHttpClient();
  private static final Set<Kind> NOT_IN_GAUGE = ConcurrentHashMap.newKeySet();
  private static final Set<Kind> NOT_RUN = ConcurrentHashMap.newKeySet();

  @Override
  public void beforeEach(ExtensionContext test) {
    var kinds = List.of(test.getRequiredTestMethod().getAnnotation(Repairs.class).value());
    for (Set<Kind> open : List.of(NOT_IN_GAUGE, NOT_RUN)) {
      open.clear();
      open.addAll(kinds);
    }
  }

  @Override
  public void afterEach(ExtensionContext test) {
    if (test.getExecutionException().isEmpty()) {
      assertEquals(Set.of(), NOT_IN_GAUGE, "kinds that the test has not seen in the gauge");
      assertEquals(Set.of(), NOT_RUN, "kinds whose command has not run beside a healthy client");
    }
  }

  /** Returns the kind with this name in JSON. */
  public static Kind kind(Object id) {
    return Kind.valueOf(id.toString().toUpperCase(Locale.ROOT).replace('-', '_'));
  }

  /** Waits until the node's metrics count a kind, if the test has yet to see it there. */
  public static void inGauge(HoldfastNode node, Kind kind) throws Exception {
    if (NOT_IN_GAUGE.contains(kind)) {
      var request =
          HttpRequest.newBuilder(URI.create(node.httpUrl().orElseThrow() + "/metrics")).build();
      var line =
          Pattern.compile(
              "\nholdfast_problems\\{kind=\"%s\",severity=\"%s\"} [1-9]"
                  .formatted(kind.id(), kind.severity()));
      Eventually.until(
          LONG,
          kind.id() + " in the gauge",
          () ->
              line.matcher(HTTP.send(request, HttpResponse.BodyHandlers.ofString()).body()).find());
      NOT_IN_GAUGE.remove(kind);
    }
  }

  /**
   * Checks the gauge of a standalone node as it will be {@code later}, for kinds that take long.
   */
  public static void inGauge(HoldfastNode node, Kind kind, Duration later) throws Exception {
    var meters = new SimpleMeterRegistry();
    var self =
        new ClusterStatus.NodeStatus(
            "n", 1, 0, "", ClusterStatus.Role.LEADER, true, 0, "", "", true, false);
    try (var access =
            new HttpAccess(
                AccessRules.OPEN, new HttpAccess.Exposure(false, false, false, List.of(), false));
        var console = new ConsoleExtension(InstantSource.offset(Clock.systemUTC(), later))) {
      console.start(
          new HttpExtension.Node(
              "n",
              (LocalStore) node.store(),
              Optional.empty(),
              () -> CompletableFuture.completedStage(new ClusterStatus("", 0, 0, List.of(self))),
              () -> CompletableFuture.completedStage(List.of()),
              () -> CompletableFuture.completedStage(List.of()),
              () -> CompletableFuture.completedStage(List.of()),
              meters,
              access));
      var gauge =
          meters
              .get("holdfast.problems")
              .tags("kind", kind.id(), "severity", kind.severity())
              .gauge();
      Eventually.until(LONG, kind.id() + " in the gauge", () -> gauge.value() > 0);
    }
    NOT_IN_GAUGE.remove(kind);
  }

  /** Holds a lock in every lock bucket, and remembers the values in the other buckets. */
  public static final class HealthyClient implements AutoCloseable {
    private final KeyValueStore store;
    private final List<Locks> clients = new ArrayList<>();
    private final List<MutexHandle> holds = new ArrayList<>();
    private final Map<String, List<Entry>> stored = new HashMap<>();

    /** Starts the client. A store with room also gets a lock bucket and a value. */
    public HealthyClient(KeyValueStore store, boolean hasRoom) throws InterruptedException {
      this.store = store;
      if (hasRoom) {
        store.openOrCreateBucket(BucketConfig.of("healthy")).put("colour", "green");
        hold("healthy-locks");
      }
      for (BucketStatus each : store.buckets()) {
        String name = each.config().name();
        if (LockLayout.isCreatedByClient(each.config())) {
          hold(name);
        } else if (!name.endsWith("-instances")) {
          stored.put(name, store.bucket(name).entries().items());
        }
      }
    }

    private void hold(String bucket) throws InterruptedException {
      var locks =
          Locks.on(store, options -> options.bucket(bucket).leaseTtl(Duration.ofMinutes(2)));
      clients.add(locks);
      holds.add(locks.mutex("healthy-" + holds.size()).acquire(LONG));
    }

    /**
     * Checks that the printed commands of some kinds have ended no hold and deleted no key, and
     * have changed only values whose keys the printed text names.
     */
    public void assertUnharmed(String printed, Kind... kinds) throws InterruptedException {
      for (var bucket : stored.entrySet()) {
        for (Entry before : bucket.getValue()) {
          Optional<Bytes> after = store.bucket(bucket.getKey()).get(before.key()).map(Entry::value);
          boolean allowed =
              before.key().equals("_staged")
                  ? printed.contains("Discard")
                  : after.isPresent() && printed.contains(before.key());
          assertTrue(
              allowed || after.equals(Optional.of(before.value())),
              before.key() + " was lost by: " + printed);
        }
      }
      for (MutexHandle hold : holds) {
        assertTrue(hold.held(), printed);
        hold.updateValue(Bytes.utf8("only a holder can write this"));
      }
      List.of(kinds).forEach(NOT_RUN::remove);
    }

    @Override
    public void close() {
      clients.forEach(Locks::close);
    }
  }
}

package io.holdfast.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.kv.AlreadyExistsException;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.UnauthorisedException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.cluster.ProgressListener;
import io.holdfast.kv.cluster.QuotaStatus;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.net.access.AccessRules;
import io.holdfast.net.access.Permissions;
import io.holdfast.net.access.SubjectRules;
import io.holdfast.net.access.User;
import io.holdfast.net.remote.RemoteCluster;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.testkit.Eventually;
import io.holdfast.testkit.OwnAddress;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
@Tag("extended")
class AdministrationTest {
  @TempDir Path folder = Path.of("");

  private static User user(String name, String... allowed) {
    return User.withPassword(
        name,
        "secret",
        new Permissions(
            new SubjectRules(List.of(allowed), List.of("$KV.secret.>")), SubjectRules.ALL, false));
  }

  private static RemoteCluster connect(HoldfastNode node, String user, ThreadScheduler scheduler)
      throws InterruptedException {
    return RemoteCluster.connect(
        RemoteOptions.to(node.url().orElseThrow()).user(user, "secret").build(), scheduler);
  }

  @Test
  void shouldRequireAnExplicitPermissionForBackupsAndQuotaChanges() throws Exception {
    var users =
        AccessRules.ofUsers(
            List.of(user("app", ">"), user("backup", ">", "$HOLDFAST.API.ADMIN.BACKUP")));
    Path remote = folder.resolve("remote");
    try (var scheduler = ThreadScheduler.create("admin");
        var node = HoldfastNode.builder().memory().listen(0).access(users).start();
        var app = connect(node, "app", scheduler);
        var backup = connect(node, "backup", scheduler)) {
      node.store().createBucket(BucketConfig.of("secret")).put("k", "v".repeat(500_000));
      assertThrows(UnauthorisedException.class, () -> app.backup(remote, ProgressListener.NONE));
      assertThrows(UnauthorisedException.class, () -> Waiting.on(backup.setQuota(-1)));
      try (var files = Files.list(folder)) {
        assertEquals(List.of(), files.toList());
      }

      backup.backup(remote, ProgressListener.NONE);
      node.backup(folder.resolve("local"));

      assertEquals(-1, Files.mismatch(remote, folder.resolve("local")));
      assertThrows(AlreadyExistsException.class, () -> node.backup(remote));
    }
  }

  @Test
  void shouldPreserveADisabledQuotaAcrossARestart() throws Exception {
    HoldfastNode.builder().data(folder).noQuota().start().close();

    try (var node = HoldfastNode.builder().data(folder).start()) {
      long heap = Runtime.getRuntime().maxMemory();
      assertEquals(new QuotaStatus(0, -1, false, heap), Waiting.on(node.quota().quota()));
      assertEquals(new QuotaStatus(0, heap / 4, true, heap), Waiting.on(node.quota().resetQuota()));
    }
  }

  @Test
  void shouldNotDeadlockWhenAQuotaCallbackBlocksOnTheStore() throws Exception {
    try (var node = HoldfastNode.builder().data(folder).start()) {
      // Repeated, because a callback on a completed future runs on this thread.
      for (int i = 0; i < 20; i++) {
        var reset =
            node.quota()
                .setQuota(1 << 20)
                .thenApply(
                    set -> Eventually.within(Duration.ofSeconds(10), node.quota().resetQuota()));
        assertEquals(Runtime.getRuntime().maxMemory() / 4, Waiting.on(reset).quota());
      }
    }
  }

  @Test
  void shouldPassTheLivenessProbeFromStartupUntilAFatalFailure() throws Exception {
    InetSocketAddress http = OwnAddress.choose().free(1).get(0);
    var whileStarting = new CopyOnWriteArrayList<Integer>();
    var meters = new SimpleMeterRegistry();
    // The store registers its first meter before it loads its data.
    meters
        .config()
        .onMeterAdded(meter -> {
          if (whileStarting.isEmpty()) {
            whileStarting.addAll(List.of(status(http, "/healthz"), status(http, "/readyz")));
          }
        });

    try (var node =
        HoldfastNode.builder()
            .data(folder)
            .meters(meters)
            .scrubEvery(Duration.ofMillis(10))
            .http(http.getHostString(), http.getPort())
            .start()) {
      assertEquals(List.of(200, 503), whileStarting);
      assertEquals(200, status(node.httpAddress().orElseThrow(), "/readyz"));
      Files.writeString(folder.resolve("identity"), "damaged");
      Eventually.until(
          Duration.ofSeconds(30), "a failed health check", () -> status(http, "/healthz") == 503);
    }
  }

  private static int status(InetSocketAddress at, String path) {
    var request =
        HttpRequest.newBuilder(
                URI.create("http://" + at.getHostString() + ":" + at.getPort() + path))
            .build();
    return HttpClient.newHttpClient()
        .sendAsync(request, HttpResponse.BodyHandlers.discarding())
        .join()
        .statusCode();
  }
}

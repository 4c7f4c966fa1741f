package io.holdfast.console.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import io.holdfast.config.ConfigWriter;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.locks.Locks;
import io.holdfast.net.access.AccessRules;
import io.holdfast.net.access.BucketRight;
import io.holdfast.net.access.Permissions;
import io.holdfast.net.access.SubjectRules;
import io.holdfast.net.access.User;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.node.HoldfastNode;
import io.holdfast.testkit.Eventually;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(120)
@Tag("extended")
class ConsoleTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final User ADMIN = User.withPassword("admin", "pw", Permissions.ALL);
  private static final AccessRules USERS =
      AccessRules.ofUsers(
          List.of(
              ADMIN,
              User.withPassword("monitor", "pw", Permissions.ofBuckets(Map.of()).andMonitoring()),
              User.withPassword(
                  "reader", "pw", Permissions.ofBuckets(Map.of("settings", BucketRight.READ))),
              User.withPassword(
                  "partial",
                  "pw",
                  new Permissions(
                      new SubjectRules(
                          List.of(">"),
                          List.of("$JS.API.DIRECT.GET.KV_settings.$KV.settings.private.>")),
                      SubjectRules.ALL,
                      false))));

  private final HttpClient http = HttpClient.newHttpClient();
  private final HoldfastNode node =
      HoldfastNode.builder().memory().listen(0).access(USERS).http(0).start();
  private Bucket settings;

  @BeforeEach
  void createBuckets() throws InterruptedException {
    settings = node.store().createBucket(BucketConfig.builder("settings").history(5).build());
    node.store().createBucket(BucketConfig.of("other"));
  }

  @AfterEach
  void close() {
    node.close();
  }

  @ParameterizedTest
  @CsvSource({
    "'', buckets, 401",
    "admin:wrong, cluster, 401",
    "admin:pw, cluster, 200",
    "monitor:pw, cluster, 200",
    "monitor:pw, keys?bucket=settings, 403",
    "reader:pw, cluster, 403",
    "reader:pw, keys?bucket=settings, 200",
    "reader:pw, keys?bucket=other, 403",
    "reader:pw, key?bucket=other&name=a, 403",
    "reader:pw, locks?bucket=other, 403",
    "reader:pw, lock?bucket=other&name=a, 403",
    "reader:pw, jobs?bucket=other, 403",
    "reader:pw, job?bucket=other&name=a, 403",
    "reader:pw, config?bucket=settings, 403",
    "admin:pw, config?bucket=settings, 200",
    "'', problems, 401",
    "reader:pw, keys?bucket=missing, 403",
    "partial:pw, keys?bucket=settings, 403",
    "partial:pw, key?bucket=settings&name=private.a, 403",
    "partial:pw, key?bucket=settings&name=public.a, 200",
    "admin:pw, keys?bucket=missing, 404",
    "admin:pw, keys?bucket=*, 400",
    "admin:pw, key?bucket=settings&name=*, 400"
  })
  void shouldApplyTheServersPermissions(String login, String view, int status) throws Exception {
    var response = get(login, "/ui/api/" + view);
    assertEquals(status, response.statusCode(), response.body());
  }

  @Test
  void shouldListOnlyReadableBucketsAndRejectARemovedUser() throws Exception {
    assertEquals("{\"names\":[\"settings\"]}", get("reader:pw", "/ui/api/buckets").body());
    node.reload(AccessRules.ofUsers(List.of(ADMIN)), null);
    assertEquals(401, get("reader:pw", "/ui/api/buckets").statusCode());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "db.password | hunter2",
        "app.passwords.alice | hunter2",
        "secrets.stripe | hunter2",
        "jwt.signing-key | hunter2",
        "headers.Authorization | Bearer hunter2",
        "storage | AccountName=app;AccountKey=hunter2",
        "db | properties[password]=hunter2",
        "db.url | postgres://app:hunter2@db/orders",
        "db.url | jdbc:mysql://db/orders?user=app&password=hunter2",
        "db | {\"user\": \"app\", \"apiKey\": \"hunter2\"}",
        "db | <password>hunter2</password>",
        "tls | -----BEGIN PRIVATE KEY-----hunter2"
      })
  void shouldNeverSendSecrets(String key, String value) throws Exception {
    settings.put(key, value);
    for (String view : List.of("keys?bucket=settings", "key?bucket=settings&name=" + key)) {
      assertEquals(Map.of("type", "secret"), rows(view).get(0).get("value"));
    }
  }

  @ParameterizedTest
  @CsvSource({"tokens.lifetime", "password.min-length", "cache.key", "authorization.enabled"})
  void shouldShowSettingsThatOnlyResembleSecrets(String key) throws Exception {
    settings.put(key, "12");
    assertEquals("12", ((Map<?, ?>) rows("keys?bucket=settings").get(0).get("value")).get("text"));
  }

  @Test
  void shouldListTheAuthorAndMessageOfEachRevision() throws Exception {
    settings.put("a", "1");
    String url = node.url().orElseThrow().replace("://", "://admin:pw@");
    try (var admin = RemoteStore.connect(RemoteOptions.to(url).build())) {
      ConfigWriter.on(admin.bucket("settings")).edit().put("a", 2).message("<b>größer").commit();
    }

    var history = rows("key?bucket=settings&name=a");

    assertFalse(history.get(0).containsKey("author"));
    assertEquals("admin", history.get(1).get("author"));
    assertEquals("<b>größer", history.get(1).get("message"));
  }

  @Test
  void shouldTruncateLargeValuesAndRenderBinaryValuesAsHex() throws Exception {
    settings.put("binary", Bytes.wrap(new byte[] {(byte) 0xff}));
    settings.put("large", "€".repeat(340_000));
    assertEquals(
        Map.of("type", "binary", "bytes", 1, "text", "ff"),
        rows("keys?bucket=settings").get(0).get("value"));
    String large = get("admin:pw", "/ui/api/key?bucket=settings&name=large").body();
    assertTrue(large.contains("\"truncated\":true") && large.length() < ValuePreview.LONG);
  }

  @Test
  void shouldShowEveryKindOfLockAndCountThem() throws Exception {
    try (var locks = Locks.on(node.store())) {
      var held = locks.mutex("a.b").acquire(TIMEOUT);
      locks.readWriteLock("a.b").readLock().acquire(TIMEOUT);
      locks.semaphore("a.b", 2).acquire(TIMEOUT);
      var waiter = locks.readWriteLock("a.b").writeLock().acquireAsync(TIMEOUT);
      Eventually.until(
          TIMEOUT, "the waiter", () -> metrics().contains("holdfast_store_locks_waiting 1.0"));

      assertFalse(waiter.isDone());
      assertEquals(
          List.of("read-write lock", "mutex", "semaphore"),
          rows("locks?bucket=locks").stream().map(row -> row.get("kind")).toList());
      assertEquals(
          held.token().toString(),
          rows("lock?bucket=locks&kind=mutex&name=a.b").get(0).get("token"));
      assertTrue(
          metrics()
              .containsAll(List.of("holdfast_store_locks_held 3.0", "holdfast_store_leases 1.0")));
    }
    assertTrue(metrics().contains("holdfast_store_locks_held 0.0"));
  }

  @Test
  void shouldCountAHoldOfSeveralPermitsOnce() throws Exception {
    try (var locks = Locks.on(node.store())) {
      var first = locks.semaphore("exports", 5).acquire(2, TIMEOUT);
      var second = locks.semaphore("exports", 5).acquire(3, TIMEOUT);

      assertEquals(2, rows("locks?bucket=locks").get(0).get("holders"));
      assertEquals(
          List.of(first.token() + " 2", second.token() + " 3"),
          rows("lock?bucket=locks&kind=semaphore&name=exports").stream()
              .map(row -> row.get("token") + " " + row.get("permits"))
              .toList());
    }
  }

  @Test
  void shouldShowProblemsAndJobsOnlyFromReadableBuckets() throws Exception {
    node.store().bucket("other").put("job.hidden.ticks", "2026-01-01T00:00:00Z");
    for (String view : List.of("/ui/api/problems", "/ui/api/jobs")) {
      assertTrue(get("admin:pw", view).body().contains("hidden"));
      for (String login : List.of("reader:pw", "monitor:pw")) {
        var response = get(login, view);
        assertEquals(200, response.statusCode());
        assertFalse(response.body().contains("hidden") || response.body().contains("other"));
      }
    }
    assertTrue(get("reader:pw", "/ui/api/problems").body().contains("monitor: true"));
  }

  @Test
  void shouldPageAndSearchLargeListings() throws Exception {
    for (int i = 0; i < 100_000; i++) {
      settings.put("key-" + (100_000 + i * 7919L % 100_000), "value");
    }
    assertEquals(50, rows("keys?bucket=settings").size());
    assertEquals("key-199950", rows("keys?bucket=settings&offset=999999").get(0).get("key"));
    assertEquals(10, rows("keys?bucket=settings&q=KEY-15432").size());

    try (var locks = Locks.on(node.store())) {
      for (int i = 0; i <= 10_000; i++) {
        var _ = locks.mutex("a").acquireAsync(TIMEOUT.multipliedBy(2));
      }
      Eventually.until(
          TIMEOUT, "all waiters", () -> metrics().contains("holdfast_store_locks_waiting 10000.0"));
      assertEquals(10_000, rows("locks?bucket=locks").get(0).get("waiters"));
      assertEquals(
          9_950, rows("lock?bucket=locks&kind=mutex&name=a&offset=9950").get(0).get("place"));
    }
  }

  private List<String> metrics() throws Exception {
    return get("", "/metrics").body().lines().toList();
  }

  private List<Map<?, ?>> rows(String view) throws Exception {
    var response = get("admin:pw", "/ui/api/" + view);
    assertEquals(200, response.statusCode(), response.body());
    return ((List<?>) JSON.std.mapFrom(response.body()).get("rows"))
        .stream().<Map<?, ?>>map(row -> (Map<?, ?>) row).toList();
  }

  private HttpResponse<String> get(String login, String path) throws Exception {
    var request = HttpRequest.newBuilder(URI.create(node.httpUrl().orElseThrow() + path));
    if (!login.isEmpty()) {
      request.header(
          "Authorization",
          "Basic " + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8)));
    }
    return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  @Test
  void shouldReturnTheCurrentKeysOnEveryPoll() throws Exception {
    settings.put("c", "1");
    settings.put("a", "1");
    assertEquals(List.of("a", "c"), keys());
    assertEquals(List.of("a", "c"), keys());
    assertEquals(403, get("partial:pw", "/ui/api/keys?bucket=settings").statusCode());
    settings.delete("a");
    settings.put("b", "1");
    assertEquals(List.of("b", "c"), keys());
    node.store().deleteBucket("settings");
    node.store().createBucket(BucketConfig.of("settings"));
    assertEquals(List.of(), keys());
  }

  @Test
  void shouldListKeysByFolderOrRecencyAndFindDeletedKeys() throws Exception {
    for (String key : List.of("db.url", "db.pool.size", "mail.host", "db.url")) {
      settings.put(key, "x");
    }
    settings.delete("mail.host");
    assertEquals(List.of("db.pool.size", "db.url"), keys());
    assertEquals(List.of("mail.host"), keys("&q=host"));
    assertEquals(List.of("mail.host", "db.url", "db.pool.size"), keys("&order=recent"));
    assertEquals(List.of("db.pool.size"), keys("&folder=db.pool."));
    String page = get("admin:pw", "/ui/api/keys?bucket=settings&folder=db.").body();
    assertTrue(page.contains("\"folders\":[{\"name\":\"db.pool.\",\"keys\":1}]"), page);
  }

  private List<?> keys() throws Exception {
    return keys("");
  }

  private List<?> keys(String parameters) throws Exception {
    return rows("keys?bucket=settings" + parameters).stream().map(row -> row.get("key")).toList();
  }
}

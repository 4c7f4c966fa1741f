package io.holdfast.net.internal.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Condition;
import io.holdfast.kv.Headers;
import io.holdfast.kv.LeaseRef;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.Ttl;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.cluster.ClusterControl;
import io.holdfast.kv.cluster.QuotaControl;
import io.holdfast.kv.cluster.QuotaStatus;
import io.holdfast.kv.internal.MessageId;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.kv.internal.engine.store.MemoryStore;
import io.holdfast.net.access.AccessRules;
import io.holdfast.net.access.BucketRight;
import io.holdfast.net.access.Permissions;
import io.holdfast.net.access.SubjectRules;
import io.holdfast.net.access.User;
import io.holdfast.net.server.ServerOptions;
import io.holdfast.net.server.internal.NatsServer;
import io.holdfast.net.server.internal.RawClient;
import io.holdfast.net.server.internal.extension.AdminService;
import io.holdfast.net.server.internal.extension.ClusterService;
import io.holdfast.net.server.internal.extension.ExtensionService;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Every extension request against every way to restrict a user, over the wire. */
@Tag("G40")
@Timeout(60)
@Tag("extended")
class ExtensionPermissionTest {
  private static final String EXTENSION = "$HOLDFAST.API.";
  private static final String DIRECT = "$JS.API.DIRECT.GET.KV_B";

  /** What a request needs. The bucket has keys under {@code open} and under {@code secret}. */
  enum Need {
    INFO,
    STATUS,
    GET_OPEN,
    GET_SECRET,
    GET_REVISION,
    LIST_OPEN,
    LIST_SECRET,
    WRITE_OPEN,
    WRITE_SECRET,
    TEST_SECRET,
    MOVE_SECRET,
    CLUSTER_STATUS,
    CLUSTER_CHANGE
  }

  private record Probe(Need need, String subject, Bytes body) {}

  /** Each user, and a regular expression for the needs that are refused. */
  static Stream<Arguments> users() {
    String writes = "WRITE.*|TEST.*|MOVE.*";
    String change = "CLUSTER_CHANGE";
    String cluster = "CLUSTER.*";
    return Stream.of(
        user("unrestricted", Permissions.ALL),
        user("read right", right("B", BucketRight.READ), writes, cluster),
        user("write right", right("B", BucketRight.WRITE), cluster),
        user("manage all", right("*", BucketRight.MANAGE), cluster),
        user("other bucket", right("C", BucketRight.MANAGE), "(?!INFO).*"),
        user("deny unrelated", deny("news.>", "$KV.C.>"), change),
        user("deny subscription", denySubscription("news"), change),
        user("deny bucket", deny("$KV.B.>"), writes, change),
        user("deny keys", deny("$KV.B.secret.>"), "WRITE_SECRET|MOVE.*", change),
        user("deny one key", deny("$KV.*.*.s"), "WRITE_SECRET|MOVE.*", change),
        user(
            "deny beside right",
            deny("$KV.B.secret.s").and(Map.of("B", BucketRight.WRITE)),
            "WRITE_SECRET|MOVE.*",
            change),
        user("deny API", deny("$JS.API.>"), "STATUS|GET.*|LIST.*|MOVE.*", cluster),
        user("deny bucket and API", deny("$KV.B.>", "$JS.API.>"), "(?!INFO).*"),
        user("deny status", deny("$JS.API.STREAM.INFO.*"), "STATUS", change),
        user("deny get of key", deny(DIRECT + ".$KV.B.secret.s"), "(GET|LIST|MOVE)_SECRET", change),
        user("deny get by body", deny(DIRECT, "$JS.API.STREAM.MSG.GET.*"), "GET_REVISION", change),
        user("deny consumers", deny("$JS.API.CONSUMER.>"), "LIST.*", change),
        user(
            "deny consumers of keys",
            deny("$JS.API.CONSUMER.CREATE.*.*.$KV.B.secret.>"),
            "LIST_SECRET",
            change),
        user("deny one consumer", deny("$JS.API.CONSUMER.CREATE.*.audit.>"), change),
        user("hide key", deny("$KV.B.secret.s", DIRECT + ".$KV.B.secret.s"), ".*SECRET", change),
        user("deny extension", deny("$HOLDFAST.>"), ".*"),
        user("allow NATS only", allow("$KV.>", "$JS.>"), ".*"),
        user("allow extension only", allow(EXTENSION + ">"), change),
        user(
            "allow keys",
            allow(EXTENSION + ">", "$KV.B.open.>", DIRECT + ".$KV.B.open.>"),
            ".*SECRET",
            change),
        user(
            "allow other bucket",
            allow(EXTENSION + ">").and(Map.of("C", BucketRight.WRITE)),
            "GET.*|LIST.*",
            writes,
            change),
        user(
            "allow one request",
            allow(EXTENSION + "GET.B").and(Map.of("C", BucketRight.WRITE)),
            "(?!INFO|GET).*"),
        user("grant cluster", allow(EXTENSION + "CLUSTER.>"), "(?!CLUSTER).*"),
        user(
            "grant beside deny",
            publish(List.of(">", EXTENSION + "CLUSTER.*"), List.of("$JS.API.INFO"))),
        user(
            "grant status only",
            publish(List.of(">", EXTENSION + "CLUSTER.STATUS"), List.of("$JS.API.INFO")),
            change));
  }

  /** Has no default branch, so that a new verb does not compile until it has probes. */
  private static List<Probe> probes(ExtensionSubject.Verb verb) {
    String subject = ExtensionSubject.of(verb, "B");
    return switch (verb) {
      case INFO -> List.of(probe(Need.INFO, ExtensionSubject.info(), ""));
      case STATUS -> List.of(probe(Need.STATUS, subject, ""));
      case GET ->
          List.of(
              probe(Need.GET_OPEN, subject, ",'key':'open.o'"),
              probe(Need.GET_REVISION, subject, ",'key':'open.o','revision':1"),
              probe(Need.GET_SECRET, subject, ",'key':'secret.s'"),
              probe(Need.GET_SECRET, subject, ",'key':'secret.s','local':true"));
      case LIST ->
          List.of(
              probe(Need.LIST_OPEN, subject, ",'filters':['open.>'],'values':true"),
              probe(Need.LIST_SECRET, subject, ""),
              probe(Need.LIST_SECRET, subject, ",'filters':['open.>'],'like':['secret.s']"),
              probe(Need.LIST_SECRET, subject, ",'filters':['open.o','*.s']"),
              probe(Need.LIST_SECRET, subject, ",'filters':['secret.s'],'history':true"));
      case TXN -> transactions();
    };
  }

  private static List<Probe> allProbes() {
    var probes = new ArrayList<Probe>();
    for (var verb : ExtensionSubject.Verb.values()) {
      probes.addAll(probes(verb));
    }
    for (var verb : ClusterVerb.values()) {
      Need need = verb == ClusterVerb.STATUS ? Need.CLUSTER_STATUS : Need.CLUSTER_CHANGE;
      probes.add(probe(need, verb.subject(), ",'node':'n4','address':'127.0.0.1:1'"));
    }
    return probes;
  }

  private static List<Probe> transactions() {
    var open = Operation.Put.of("open.o", Bytes.EMPTY);
    var probes = new ArrayList<Probe>();
    probes.add(transaction(Need.WRITE_OPEN, List.of(new Condition.KeyLive("open.o")), open));
    secretOperations()
        .forEach(operation ->
            probes.add(
                transaction(
                    operation instanceof Operation.HandOver ? Need.MOVE_SECRET : Need.WRITE_SECRET,
                    List.of(),
                    open,
                    operation)));
    secretConditions()
        .forEach(test -> probes.add(transaction(Need.TEST_SECRET, List.of(test), open)));
    probes.add(transaction(Need.WRITE_OPEN, bucketConditions(), open));
    String keepAlive =
        ",'keep_alive':[{'lease':'open.o@1','ttl_ms':1},{'lease':'KEY@1','ttl_ms':1}]";
    probes.add(probe(Need.WRITE_OPEN, EXTENSION + "TXN.B", keepAlive.replace("KEY", "open.p")));
    probes.add(probe(Need.WRITE_SECRET, EXTENSION + "TXN.B", keepAlive.replace("KEY", "secret.s")));
    return probes;
  }

  private static List<Operation> secretOperations() {
    return List.of(
        Operation.Put.of("secret.s", Bytes.EMPTY),
        Operation.Delete.of("secret.s"),
        Operation.Purge.of("secret.s"),
        new Operation.Put(
            "open.p", Bytes.EMPTY, Headers.NONE, Ttl.NONE, null, Operation.Rollup.BUCKET),
        new Operation.HandOver("open.p", "secret.", Headers.NONE, Ttl.NONE, Ttl.NONE),
        new Operation.HandOver("open.p", "sec", Headers.NONE, Ttl.NONE, Ttl.NONE));
  }

  private static List<Condition> secretConditions() {
    return List.of(
        new Condition.KeyAt("secret.s", 1),
        new Condition.KeyAbsent("secret.s"),
        new Condition.KeyUntraced("secret.s"),
        new Condition.KeyLive("secret.s"),
        new Condition.LeaseAlive(new LeaseRef("secret.s", 1)),
        new Condition.OldestUnder("secret.", 0),
        new Condition.NewestUnder("sec", 0),
        new Condition.FewerUnder("", 1),
        new Condition.NewestMatching("*.s", 0));
  }

  private static List<Condition> bucketConditions() {
    return List.of(new Condition.BucketAt(1), new Condition.LastMessageId(""));
  }

  private final LocalStore store = MemoryStore.open();
  private final AtomicInteger clusterCalls = new AtomicInteger();

  @AfterEach
  void close() {
    store.close();
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("users")
  void shouldRejectExactlyTheRequestsThatTheRulesDeny(
      String name, Permissions permissions, String refused) throws Exception {
    Bucket bucket = store.createBucket(BucketConfig.of("B"));
    var probes = allProbes();
    try (var server = serve(permissions);
        var client = login(server)) {
      for (Probe probe : probes) {
        long effects = bucket.status().lastRevision() + clusterCalls.get();
        String answer = send(client, probe);
        String what = name + ": " + probe.subject + " " + probe.body.utf8() + " -> " + answer;
        assertFalse(answer.contains("\"err_code\":20001"), what);
        assertEquals(probe.need.name().matches(refused), isRefusal(answer), what);
        if (isRefusal(answer)) {
          assertEquals(effects, bucket.status().lastRevision() + clusterCalls.get(), what);
        }
      }
    }
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("users")
  void shouldHideAnAdministratorsRepliesFromRestrictedUsers(
      String name, Permissions permissions, String refused) throws Exception {
    store.createBucket(BucketConfig.of("B"));
    var probes = allProbes();
    probes.add(probe(Need.CLUSTER_CHANGE, EXTENSION + "ADMIN.BACKUP", ",'id':'none','offset':0"));
    probes.add(probe(Need.CLUSTER_CHANGE, EXTENSION + "ADMIN.QUOTA", ""));
    var access =
        AccessRules.ofUsers(
            List.of(
                User.withPassword("admin", "p", Permissions.ALL),
                User.withPassword("other", "p", permissions)));

    try (var server = serve(access);
        var admin = login(server, "admin");
        var other = login(server, "other")) {
      // Every user may subscribe to this inbox. A queue member could otherwise take the reply.
      other.send("SUB _INBOX.u workers 2\r\n").untilPong();
      for (Probe probe : probes) {
        assertFalse(isRefusal(send(admin, probe)));
      }

      other.send("PING\r\n");
      assertEquals(!permissions.isAll(), other.line().equals("PONG"), name + ", " + refused);
    }
  }

  @Test
  void shouldCoverEveryOperationAndConditionTypeInThePermissionChecks() {
    var missing = new HashSet<Class<?>>(List.of(Operation.class.getPermittedSubclasses()));
    missing.addAll(List.of(Condition.class.getPermittedSubclasses()));
    Stream.of(secretOperations(), secretConditions(), bucketConditions())
        .flatMap(List::stream)
        .forEach(probed -> missing.remove(probed.getClass()));
    assertEquals(Set.of(), missing);
  }

  @Test
  void shouldEnforceAMessageGetDenyRuleWhenDirectGetsAreDisabled() throws Exception {
    var flags = new BucketConfig.StreamFlags(false, true, false, true, true, true);
    store.createBucket(BucketConfig.builder("B").flags(flags).build());
    try (var server = serve(deny("$JS.API.STREAM.MSG.GET.KV_B"));
        var client = login(server)) {
      for (Probe probe : probes(ExtensionSubject.Verb.GET)) {
        assertTrue(isRefusal(send(client, probe)));
      }
    }
  }

  @Test
  void shouldHideTransactionsFromASubscriberWhoIsDeniedTheirKeys() throws Exception {
    var rules = new SubjectRules(List.of("_INBOX.>", "$HOLDFAST.>"), List.of("$KV.B.secret.>"));
    try (var server = serve(new Permissions(SubjectRules.ALL, rules, false));
        var subscriber = login(server);
        var writer = login(server)) {
      subscriber.send("SUB $HOLDFAST.> 2\r\n").untilPong();
      writer.send("PUB $HOLDFAST.API.TXN.B 0\r\n\r\nPUB $HOLDFAST.API.TXN.C 0\r\n\r\n");
      assertEquals("$HOLDFAST.API.TXN.C", subscriber.message().subject());
    }
  }

  private NatsServer serve(Permissions permissions) {
    return serve(AccessRules.ofToken("t", permissions));
  }

  private NatsServer serve(AccessRules access) {
    var cluster =
        (ClusterControl)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ClusterControl.class},
                (proxy, method, arguments) -> {
                  clusterCalls.incrementAndGet();
                  return CompletableFuture.failedFuture(new UnavailableException("no leader"));
                });
    var quota =
        (QuotaControl)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {QuotaControl.class},
                (proxy, method, arguments) ->
                    CompletableFuture.completedFuture(new QuotaStatus(0, 1, true)));
    var options = ServerOptions.builder().port(0).access(access).build();
    return NatsServer.start(
        options,
        store,
        new ClusterService(
            cluster,
            () -> CompletableFuture.completedStage(List.of()),
            cluster::status,
            () -> CompletableFuture.completedStage(List.of()),
            () -> CompletableFuture.completedStage(List.of())),
        new AdminService(store, quota, Runnable::run, options.maxPayload()),
        new ExtensionService(store, Runnable::run, options.maxPayload()));
  }

  private static RawClient login(NatsServer server) throws IOException {
    return new RawClient(server.address().getPort())
        .send("CONNECT {\"verbose\":false,\"auth_token\":\"t\"}\r\nSUB _INBOX.u 1\r\n");
  }

  private static RawClient login(NatsServer server, String user) throws IOException {
    return new RawClient(server.address().getPort())
        .send("CONNECT {\"verbose\":false,\"user\":\"" + user + "\",\"pass\":\"p\"}\r\n")
        .send("SUB _INBOX.u 1\r\n");
  }

  private static String send(RawClient client, Probe probe) throws IOException {
    client.send(
        "PUB %s _INBOX.u %d\r\n%s\r\n"
            .formatted(probe.subject, probe.body.length(), probe.body.utf8()));
    String line = client.line();
    return line.startsWith("-ERR") ? line : client.message(line).payload();
  }

  private static boolean isRefusal(String answer) {
    return answer.contains("Permissions Violation") || answer.contains("\"err_code\":20014");
  }

  private static Probe probe(Need need, String subject, String fields) {
    return new Probe(need, subject, Bytes.utf8("{\"v\":1" + fields.replace("'", "\"") + "}"));
  }

  private static Probe transaction(Need need, List<Condition> conditions, Operation... operations) {
    var request =
        new TxnRequest(new Transaction(conditions, List.of(operations)), MessageId.NONE, 0);
    return new Probe(need, EXTENSION + "TXN.B", request.toBody());
  }

  private static Arguments user(String name, Permissions permissions, String... refused) {
    return Arguments.of(name, permissions, String.join("|", refused));
  }

  private static Permissions right(String bucket, BucketRight right) {
    return Permissions.ofBuckets(Map.of(bucket, right));
  }

  private static Permissions allow(String... subjects) {
    return publish(List.of(subjects), List.of());
  }

  private static Permissions deny(String... subjects) {
    return publish(List.of(">"), List.of(subjects));
  }

  private static Permissions publish(List<String> allow, List<String> deny) {
    return new Permissions(new SubjectRules(allow, deny), SubjectRules.ALL, false);
  }

  private static Permissions denySubscription(String subject) {
    return new Permissions(
        SubjectRules.ALL, new SubjectRules(List.of(">"), List.of(subject)), false);
  }
}

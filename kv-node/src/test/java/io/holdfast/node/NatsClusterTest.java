package io.holdfast.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.UnavailableException;
import io.holdfast.net.access.AccessRules;
import io.holdfast.net.access.BucketRight;
import io.holdfast.net.access.Permissions;
import io.holdfast.net.access.SubjectRules;
import io.holdfast.net.access.User;
import io.holdfast.net.internal.json.JsonFields;
import io.holdfast.net.internal.json.MalformedJsonException;
import io.holdfast.testkit.Eventually;
import io.holdfast.testkit.OwnAddress;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.KeyValueConfiguration;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes as one cluster to the NATS Java client. */
@Tag("extended")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class NatsClusterTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final List<HoldfastNode> nodes = new ArrayList<>();
  private final List<Connection> clients = new ArrayList<>();
  private final Map<String, InetSocketAddress> addresses = new HashMap<>();
  private Path folder = Path.of("");
  private int probes;

  @BeforeAll
  void start(@TempDir Path directory) throws IOException {
    folder = directory;
    OwnAddress.choose().free(3).forEach(address -> addresses.put("n" + addresses.size(), address));
    for (int i = 0; i < 3; i++) {
      nodes.add(builder(i).newCluster().start());
    }
  }

  private HoldfastNode.Builder builder(int node) {
    var limited =
        new Permissions(
            new SubjectRules(List.of(">"), List.of("$JS.API.CONSUMER.>")),
            new SubjectRules(List.of(">"), List.of("news.secret")),
            false);
    return HoldfastNode.builder()
        .data(folder.resolve("n" + node))
        .node("n" + node)
        .cluster(addresses)
        .listen(0)
        .access(
            AccessRules.ofUsers(
                List.of(
                    User.withPassword("admin", "p", Permissions.ALL),
                    User.withPassword(
                        "reader", "p", Permissions.ofBuckets(Map.of("*", BucketRight.READ))),
                    User.withPassword("limited", "p", limited))));
  }

  @BeforeEach
  void connect() throws Exception {
    for (int i = 0; i < 3; i++) {
      connect(i, "admin");
    }
    awaitRoutes();
  }

  private Connection connect(int node, String user) throws Exception {
    Connection client =
        Nats.connect(
            Options.builder()
                .server(nodes.get(node).url().orElseThrow())
                .userInfo(user, "p")
                .connectionTimeout(TIMEOUT)
                .reconnectWait(Duration.ofMillis(50))
                .build());
    clients.add(client);
    return client;
  }

  @AfterEach
  void disconnect() throws InterruptedException {
    for (Connection client : clients) {
      client.close();
    }
    clients.clear();
  }

  @AfterAll
  void stop() {
    nodes.forEach(HoldfastNode::close);
  }

  /**
   * Returns when earlier subscriptions and messages have reached every node, because routes keep
   * their order.
   */
  private void awaitRoutes() throws Exception {
    for (Connection to : clients) {
      for (Connection from : clients.subList(0, 3)) {
        Subscription probe = to.subscribe("probe." + ++probes);
        Eventually.until(
            TIMEOUT,
            "a route is open",
            () -> {
              from.publish(probe.getSubject(), new byte[0]);
              return probe.nextMessage(10) != null;
            });
      }
    }
  }

  @Test
  void shouldDeliverAcrossNodesInOrderAndWithinPermissions() throws Exception {
    Connection limited = connect(1, "limited");
    Subscription filtered = limited.subscribe("news.*");
    Subscription deniedMember = limited.subscribe("news.*", "g");
    Subscription member = clients.get(2).subscribe("news.secret", "g");
    awaitRoutes();

    for (int i = 0; i < 100; i++) {
      clients.get(0).publish("news.secret", new byte[] {(byte) i});
    }
    clients.get(0).publish("news.public", new byte[0]);

    for (int i = 0; i < 100; i++) {
      assertEquals(i, member.nextMessage(TIMEOUT).getData()[0]);
    }
    assertEquals("news.public", filtered.nextMessage(TIMEOUT).getSubject());
    assertEquals("news.public", deniedMember.nextMessage(TIMEOUT).getSubject());
    assertEquals(
        403,
        request(limited, "$JS.API.STREAM.LEADER.STEPDOWN.KV_A", "").object("error").number("code"));
  }

  @Test
  @Tag("G40")
  void shouldHideRepliesFromRestrictedUsersOnEveryNode() throws Exception {
    bucket("P", "", 1);
    var others = new ArrayList<Subscription>();
    for (int node = 0; node < 3; node++) {
      Connection limited = connect(node, "limited");
      others.add(limited.subscribe("*.*.*"));
      others.add(limited.subscribe("*.*.*", "g" + node));
    }
    awaitRoutes();

    for (Connection admin : clients.subList(0, 3)) {
      assertTrue(request(admin, "$HOLDFAST.API.ADMIN.BACKUP", "{'v':1}").has("id"));
      assertTrue(
          request(admin, "$HOLDFAST.API.LIST.P", "{'v':1,'filters':['>'],'digest':true}")
              .has("digest"));
      assertTrue(request(admin, "$HOLDFAST.API.CLUSTER.STATUS", "{'v':1}").has("nodes"));
      assertTrue(request(admin, "$JS.API.STREAM.INFO.KV_P", "").has("state"));
      admin.publish("$JS.API.STREAM.INFO.KV_P", "own.inbox.1", new byte[0]);
    }
    awaitRoutes();
    assertEquals(0, received(others));

    // An event shows that these subscriptions would have received the others.
    clients.get(0).publish("an.ordinary.event", new byte[0]);
    awaitRoutes();
    assertEquals(others.size(), received(others));
  }

  @Test
  void shouldDeliverEachRepublishedChangeToAQueueGroupOnce() throws Exception {
    List<Subscription> members =
        clients.stream().map(each -> each.subscribe("changes.>", "g")).toList();
    List<Subscription> plain = clients.stream().map(each -> each.subscribe("changes.>")).toList();
    awaitRoutes();

    bucket("R", ",'republish':{'src':'$KV.R.>','dest':'changes.>'}", 10);

    Eventually.until(
        TIMEOUT, "all changes arrive", () -> received(plain) >= 30 && received(members) >= 10);
    awaitRoutes();
    assertEquals(List.of(30L, 10L), List.of(received(plain), received(members)));
  }

  private static long received(List<Subscription> subscriptions) {
    return subscriptions.stream().mapToLong(Subscription::getPendingMessageCount).sum();
  }

  @Test
  void shouldShareAConsumersPositionAcrossNodesAndALeaderChange() throws Exception {
    bucket("N", "", 4);
    for (int i = 0; i < 3; i++) {
      api(
          i,
          "CONSUMER.CREATE.KV_N.C",
          "{'stream_name':'KV_N','config':{'name':'C','ack_policy':'explicit','inactive_threshold':600000000000}}");
      assertEquals(i + 1, next(i, "KV_N.C"));
      assertEquals("n" + i, clients.get(i).getServerInfo().getServerName());
      assertEquals("holdfast", clients.get(i).getServerInfo().getCluster());
    }
    int leader = leader("N");
    Eventually.until(
        TIMEOUT,
        "both replicas are current",
        () ->
            api(0, "STREAM.INFO.KV_N", "").object("cluster").objects("replicas").stream()
                    .filter(each -> each.flag("current"))
                    .count()
                == 2);

    api(0, "STREAM.LEADER.STEPDOWN.KV_N", "");

    Eventually.until(TIMEOUT, "another node leads", () -> leader("N") != leader);
    int other = (leader + 1) % 3;
    assertEquals(4, next(other, "KV_N.C"));
    assertEquals(
        4,
        api(other, "CONSUMER.LIST.KV_N", "")
            .objects("consumers")
            .get(0)
            .object("ack_floor")
            .number("stream_seq"));
  }

  @Test
  void shouldResumeADurableConsumerAfterItsNodeCrashes() throws Exception {
    bucket("D", "", 3);
    int leader = leader("D");
    int follower = (leader + 1) % 3;
    api(
        follower,
        "CONSUMER.CREATE.KV_D.C",
        "{'stream_name':'KV_D','config':{'durable_name':'C','ack_policy':'explicit'}}");
    assertEquals(1, next(follower, "KV_D.C"));
    assertEquals(2, next(follower, "KV_D.C"));

    nodes.get(leader).halt();
    try {
      assertEquals(1, api(follower, "CONSUMER.INFO.KV_D.C", "").number("num_pending"));
      assertEquals(3, next(follower, "KV_D.C"));
    } finally {
      nodes.set(leader, builder(leader).start());
    }
  }

  @Test
  void shouldResumeAWatchWithTheSameConsumerAfterItsNodeStops() throws Exception {
    bucket("W", "", 1);
    int node = (leader("W") + 1) % 3;
    Connection watcher = clients.get(node);
    Eventually.until(
        TIMEOUT,
        "the other nodes are advertised",
        () -> watcher.getServerInfo().getConnectURLs().size() == 3);
    Subscription watch = watcher.subscribe("_INBOX.watch");
    api(
        node,
        "CONSUMER.CREATE.KV_W.C",
        "{'stream_name':'KV_W','config':{'deliver_subject':'_INBOX.watch','mem_storage':true,'inactive_threshold':60000000000}}");
    assertEquals(1, watch.nextMessage(TIMEOUT).metaData().consumerSequence());

    nodes.get(node).close();
    try {
      request(clients.get((node + 1) % 3), "$KV.W.later", "v");
      Message next = watch.nextMessage(TIMEOUT);
      assertEquals("$KV.W.later", next.getSubject());
      assertEquals(2, next.metaData().consumerSequence());
    } finally {
      nodes.set(node, builder(node).start());
    }
  }

  private void bucket(String name, String more, int keys) throws Exception {
    api(
        0,
        "STREAM.CREATE.KV_" + name,
        "{'name':'KV_%s','subjects':['$KV.%s.>'],'max_msgs_per_subject':1%s}"
            .formatted(name, name, more));
    for (int i = 1; i <= keys; i++) {
      assertEquals(i, request(clients.get(0), "$KV." + name + "." + i, "v").number("seq"));
    }
  }

  private int leader(String bucket) throws Exception {
    return Eventually.once(
        TIMEOUT,
        MalformedJsonException.class,
        () ->
            api(0, "STREAM.INFO.KV_" + bucket, "").object("cluster").text("leader").charAt(1)
                - '0');
  }

  /** Fetches and acknowledges one message, and returns its revision. */
  private long next(int node, String consumer) throws Exception {
    Connection client = clients.get(node);
    Subscription inbox = client.subscribe(client.createInbox());
    client.publish("$JS.API.CONSUMER.MSG.NEXT." + consumer, inbox.getSubject(), new byte[0]);
    Message message = inbox.nextMessage(TIMEOUT);
    message.ackSync(TIMEOUT);
    return message.metaData().streamSequence();
  }

  /** Retries, because the cluster may be electing a leader. */
  private JsonFields api(int node, String verb, String body) throws Exception {
    return Eventually.once(
        TIMEOUT,
        UnavailableException.class,
        () -> {
          JsonFields reply = request(clients.get(node), "$JS.API." + verb, body);
          if (reply.has("error")) {
            throw new UnavailableException(reply.toMap().toString());
          }
          return reply;
        });
  }

  private static JsonFields request(Connection client, String subject, String body)
      throws InterruptedException {
    Message reply =
        client.request(
            subject, Bytes.utf8(body.replace('\'', '"')).toArray(), Duration.ofSeconds(5));
    if (reply == null) {
      throw new UnavailableException("no reply to " + subject);
    }
    return JsonFields.parse(Bytes.wrap(reply.getData()));
  }

  @Test
  void shouldForbidReadOnlyUsersToDeleteDurableConsumersOnEveryNode() throws Exception {
    clients
        .get(0)
        .keyValueManagement()
        .create(KeyValueConfiguration.builder().name("guarded").build());
    var admin = clients.get(0).jetStreamManagement();
    admin.addOrUpdateConsumer("KV_guarded", ConsumerConfiguration.builder().durable("d").build());
    for (int node = 0; node < 3; node++) {
      var reader = connect(node, "reader").jetStreamManagement();
      assertEquals(
          403,
          assertThrows(JetStreamApiException.class, () -> reader.deleteConsumer("KV_guarded", "d"))
              .getErrorCode());
    }
    assertTrue(admin.deleteConsumer("KV_guarded", "d"));
  }
}

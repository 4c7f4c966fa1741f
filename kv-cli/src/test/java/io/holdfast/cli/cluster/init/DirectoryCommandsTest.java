package io.holdfast.cli.cluster.init;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.config.internal.text.PropertiesText;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.UnauthorisedException;
import io.holdfast.kv.internal.tls.CertificateExpiry;
import io.holdfast.locks.Locks;
import io.holdfast.locks.LocksOptions;
import io.holdfast.raft.internal.link.LinkTls;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("extended")
class DirectoryCommandsTest {
  private static final String SERVICE = "tls://holdfast.shop.svc:4222";
  private static final String PODS =
      ",tls://holdfast-0.holdfast-peers.shop.svc:4222,tls://holdfast-1.holdfast-peers.shop.svc:4222"
          + ",tls://holdfast-2.holdfast-peers.shop.svc:4222";

  @TempDir Path directory;

  @Test
  void shouldRenewOnlyNodeCertificatesPreservingHostNamesAndFileModes() throws Exception {
    var cluster = GeneratedCluster.write(directory, 2, Duration.ofDays(400));
    Path file = directory.resolve("n2/node.pem");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
    var old = CertificateExpiry.certificates(file).get(0);
    Map<String, String> before = contents();

    cluster.run(0, "cluster renew --dir DIR");

    assertEquals(List.of("n1/node.pem", "n2/node.pem"), changedSince(before));
    var renewed = CertificateExpiry.certificates(file).get(0);
    assertTrue(renewed.getNotAfter().toInstant().isAfter(old.getNotAfter().toInstant()));
    assertEquals(
        List.copyOf(old.getSubjectAlternativeNames()),
        List.copyOf(renewed.getSubjectAlternativeNames()));
    assertEquals("rw-r-----", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
    cluster.run(0, "server --check -c DIR/n2/holdfast.conf");
  }

  @Test
  void shouldRestrictAnAddedApplicationToItsOwnBuckets() throws Exception {
    var cluster = GeneratedCluster.write(directory, 1, Duration.ZERO);
    String edits = "users [ # { user: billing }\n{ user: ops, password: \"a#b\", monitor: true }\n";
    cluster.write("n1/users.conf", cluster.read("n1/users.conf").replace("users [\n", edits));

    String printed = cluster.run(0, "cluster add-app --dir DIR billing");

    Map<String, String> login = PropertiesText.read("login", cluster.read("billing.properties"));
    assertEquals(cluster.password("billing"), login.get("holdfast.password"));
    assertFalse(printed.contains(cluster.password("billing")), printed);
    assertEquals("holdfast:settings-billing", login.get("spring.config.import"));
    assertTrue(printed.contains("holdfast kv add settings-billing --history 20"), printed);
    assertTrue(cluster.read("n1/users.conf").contains(edits.substring(8)));
    try (var node = cluster.standalone().start();
        var store = cluster.connect(node, "billing", cluster.password("billing"));
        var other = cluster.connect(node, "orders", cluster.password("orders"));
        var locks =
            Locks.on(
                store,
                (LocksOptions options) -> options.bucket(login.get("holdfast.locks.bucket")))) {
      assertTrue(locks.mutex("deploy").tryAcquire().isPresent());
      for (String recipe : List.of("leader", "leases", "jobs", "partitions", "config")) {
        store.createBucket(BucketConfig.of(login.get("holdfast." + recipe + ".bucket")));
      }
      assertThrows(UnauthorisedException.class, () -> store.createBucket(BucketConfig.of("locks")));
      assertThrows(UnauthorisedException.class, () -> other.bucket("locks-billing").status());
    }
  }

  @Test
  void shouldGenerateAValidConfigurationForAnAddedNode() throws Exception {
    var cluster = GeneratedCluster.write(directory, 3, Duration.ZERO);
    cluster.run(0, "cluster add-app --dir DIR billing");
    Map<String, String> before = contents();

    String printed = cluster.run(0, "cluster add-node --dir DIR localhost:5000");

    assertTrue(printed.contains("holdfast cluster add n4 localhost:7000"), printed);
    var logins = changedSince(before).stream().filter(file -> !file.startsWith("n4/")).toList();
    assertEquals(
        List.of(
            "admin.env", "billing.env", "billing.properties", "orders.env", "orders.properties"),
        logins);
    for (String file : logins) {
      assertEquals(
          before.get(file).replace(":4224", ":4224,tls://localhost:5000"), cluster.read(file));
    }
    assertEquals(cluster.read("n1/users.conf"), cluster.read("n4/users.conf"));
    cluster.run(0, "server --check -c DIR/n4/holdfast.conf");
  }

  @Test
  void shouldSayHowToGetAnotherTokenWhenANodeIsAddedTwice() throws Exception {
    var cluster = GeneratedCluster.write(directory, 1, Duration.ZERO);
    try (var node = cluster.startMember("n1")) {
      String add = "cluster add n2 " + cluster.host() + ":7000 --timeout 30s";
      cluster.admin(0, node, add);

      assertTrue(cluster.admin(1, node, add).contains("'holdfast cluster heal n2'"));
      assertTrue(cluster.admin(0, node, "cluster heal n2").contains("hfjoin"));
    }
  }

  @Test
  void shouldListenOnAllAddressesIfTheHostIsADnsName() throws Exception {
    var cluster = new GeneratedCluster(directory, "127.0.0.1");
    cluster.run(0, "cluster init --dir DIR kv1 192.0.2.2");

    assertEquals("0.0.0.0", cluster.config("n1").settings().host());
    assertEquals("192.0.2.2", cluster.config("n2").settings().host());
    assertTrue(cluster.config("n1").settings().watchFiles());
    assertTrue(cluster.run(1, "cluster add-node --dir DIR kv1").contains("n1 is already on kv1"));
  }

  @Test
  void shouldChangeNoFilesWhenACommandIsRejected() throws Exception {
    var cluster = GeneratedCluster.write(directory.resolve("ours"), 2, Duration.ZERO);
    var stranger = GeneratedCluster.write(directory.resolve("theirs"), 1, Duration.ZERO);
    cluster.run(0, "cluster password --dir DIR orders");
    cluster.write("taken.env", "");
    cluster.write("n2/node.pem", stranger.read("n1/node.pem"));
    stranger.write("ca.key", cluster.read("ca.key"));
    Map<String, String> before = contents();

    """
    2 | renew --dir DIR/n1 | set --dir to the directory
    2 | renew --dir DIR | which ca.pem did not sign
    2 | renew --dir DIR/../theirs | the key does not match
    2 | replace-ca --dir DIR trust | which ca.pem did not sign
    2 | replace-ca --dir DIR all | is not a stage
    1 | replace-ca --dir DIR sign | run the stage 'trust'
    1 | replace-ca --dir DIR drop | run the stage 'trust'
    1 | add-app --dir DIR orders | is already in
    1 | add-app --dir DIR instances | has the bucket 'settings-instances'
    1 | add-app --dir DIR taken | never replaced
    2 | add-app --dir DIR ../up | is invalid
    1 | password --dir DIR orders | once no client does
    1 | password --dir DIR admin --finish | nothing to finish
    1 | password --dir DIR order | is not in
    2 | add-node --dir DIR HOST:4222 | two nodes would use
    """
        .lines()
        .map(line -> line.replace("HOST", cluster.host()).split(" \\| ", 3))
        .forEach(row -> {
          String printed = cluster.run(Integer.parseInt(row[0]), "cluster " + row[1]);
          assertTrue(printed.contains(row[2]), row[1] + ": " + printed);
        });
    assertEquals(List.of(), changedSince(before));
  }

  @Test
  void shouldFinishAChangeThatWasInterrupted() throws Exception {
    var cluster = GeneratedCluster.write(directory, 2, Duration.ZERO);
    String previous = cluster.password("orders");
    Path obstacle = Files.createDirectories(directory.resolve(".orders.env.draft/obstacle"));

    cluster.run(7, "cluster password --dir DIR orders");
    assertEquals(previous, cluster.password("orders"));
    Files.delete(obstacle);
    String printed = cluster.run(0, "cluster password --dir DIR orders");

    assertTrue(printed.contains("finished an interrupted change"), printed);
    assertTrue(printed.contains("Give the clients the new password"), printed);
    assertNotEquals(previous, cluster.password("orders"));
    assertTrue(cluster.read("orders.env").contains(cluster.password("orders")));
    assertFalse(Files.exists(directory.resolve(ClusterDirectory.JOURNAL)));
    try (var node = cluster.standalone().start()) {
      cluster.connect(node, "orders", cluster.password("orders")).close();
    }
  }

  @Test
  void shouldNotRevokeTheOldPasswordWhenResumingAnInterruptedPasswordChange() throws Exception {
    var cluster = GeneratedCluster.write(directory, 1, Duration.ZERO);
    Path obstacle = Files.createDirectories(directory.resolve(".orders.env.draft/obstacle"));
    cluster.run(7, "cluster password --dir DIR orders");
    Files.delete(obstacle);

    String printed = cluster.run(1, "cluster password --dir DIR orders --finish");

    assertTrue(printed.contains("Give the clients the new password"), printed);
    assertTrue(cluster.read("n1/users.conf").contains("previous_password"));
    cluster.run(0, "cluster password --dir DIR orders --finish");
  }

  @Test
  void shouldUpdateTheKubernetesSecretFilesWhenCredentialsChange() throws Exception {
    var cluster = new GeneratedCluster(directory, "127.0.0.1");
    cluster.run(0, "cluster init --dir DIR --kubernetes shop");
    Map<String, String> before = contents();

    assertTrue(cluster.run(0, "cluster renew --dir DIR").contains("kubectl -n shop create secret"));
    cluster.run(0, "cluster password --dir DIR holdfast-backup");
    cluster.run(2, "cluster add-node --dir DIR kv4");

    assertEquals(
        List.of(
            "server/holdfast-0.pem",
            "server/holdfast-1.pem",
            "server/holdfast-2.pem",
            "server/holdfast-backup.password",
            "server/holdfast.conf"),
        changedSince(before));
  }

  @Test
  void shouldListThePodsInTheLoginsButNotInTheJsonUrl() throws Exception {
    var cluster = new GeneratedCluster(directory, "127.0.0.1");

    String json = cluster.run(0, "cluster init --dir DIR --kubernetes shop --json");

    assertTrue(json.contains("\"url\":\"" + SERVICE + "\""), json);
    assertTrue(json.contains("\"kubectl -n shop apply -k deploy/kubernetes\"]"), json);
    assertTrue(cluster.read("app.properties").contains("holdfast.url=" + SERVICE + PODS + "\n"));
    assertTrue(cluster.read("admin.env").contains("HOLDFAST_URL=" + SERVICE + PODS + "\n"));
    for (int pod = 0; pod < 3; pod++) {
      var names =
          certificates("server/holdfast-" + pod + ".pem").get(0).getSubjectAlternativeNames();
      String host = URI.create(PODS.split(",", -1)[pod + 1]).getHost();
      assertTrue(names.contains(List.of(2, host)), names::toString);
    }
  }

  @Test
  void shouldListThePodsForANewApplicationUnlessTheUrlWasEdited() throws Exception {
    var cluster = new GeneratedCluster(directory, "127.0.0.1");
    cluster.run(0, "cluster init --dir DIR --kubernetes shop");

    cluster.run(0, "cluster add-app --dir DIR current");
    cluster.write("admin.env", "export HOLDFAST_URL=" + SERVICE + "\n");
    cluster.run(0, "cluster add-app --dir DIR earlier");
    cluster.write("admin.env", "export HOLDFAST_URL=tls://balancer:4222\n");
    cluster.run(0, "cluster add-app --dir DIR edited");

    assertTrue(cluster.read("current.properties").contains("url=" + SERVICE + PODS + "\n"));
    assertTrue(cluster.read("earlier.properties").contains("url=" + SERVICE + PODS + "\n"));
    assertTrue(cluster.read("edited.properties").contains("url=tls://balancer:4222\n"));
  }

  @Test
  void shouldPrintCommandsThatWorkOutsideKubernetesAndKeepThoseInTheJson() throws Exception {
    var cluster = new GeneratedCluster(directory, "127.0.0.1");

    for (String command : List.of("init --kubernetes shop", "renew", "add-app billing")) {
      String printed = cluster.run(0, "cluster " + command + " --dir DIR");

      assertTrue(printed.contains("kubectl -n shop port-forward holdfast-0 4222\n"), printed);
      assertTrue(printed.contains(".env && HOLDFAST_URL=tls://localhost:4222 holdfast "), printed);
    }
    String json = cluster.run(0, "cluster renew --dir DIR --json");
    assertTrue(json.contains("admin.env && holdfast status\"]"), json);
  }

  @Test
  void shouldKeepNeighbouringStagesOfACaReplacementCompatible() throws Exception {
    // The CA is near its end, so that the first renewal also replaces its certificate.
    var cluster = GeneratedCluster.write(directory, 2, Duration.ofDays(3000));
    X509Certificate leaked = certificates("n1/node.pem").get(0);
    String leakedKey = cluster.read("n1/node.key");
    int nodes = 2;
    for (String stage : List.of("trust", "sign", "drop")) {
      List<X509Certificate> trustedBefore = certificates("ca.pem");
      X509Certificate shownBefore = certificates("n1/node.pem").get(0);
      String command = "cluster replace-ca --dir DIR " + stage;
      String blocked = stage.equals("sign") ? "n2/.node.pem.draft/x" : "n2/.ca.pem.draft/x";
      Path obstacle = Files.createDirectories(directory.resolve(blocked));
      cluster.run(7, command);
      Files.delete(obstacle);
      cluster.run(0, command);

      Map<String, String> done = contents();
      cluster.run(stage.equals("drop") ? 1 : 0, command);
      cluster.run(1, "cluster replace-ca --dir DIR " + (stage.equals("sign") ? "trust" : "drop"));
      assertEquals(done, contents());

      cluster.run(0, "cluster renew --dir DIR");
      cluster.run(0, "cluster add-node --dir DIR localhost:" + (5000 + ++nodes));
      for (int node = 1; node <= nodes; node++) {
        cluster.run(0, "server --check -c DIR/n" + node + "/holdfast.conf");
        assertEquals(cluster.read("ca.pem"), cluster.read("n" + node + "/ca.pem"));
        assertTrue(trusts(trustedBefore, certificates("n" + node + "/node.pem").get(0)), stage);
      }
      assertTrue(trusts(certificates("ca.pem"), shownBefore), stage);
    }

    assertFalse(trusts(certificates("ca.pem"), leaked));
    assertEquals(1, certificates("ca.pem").size());
    assertFalse(contents().containsValue(leakedKey));
    assertEquals(
        List.of("ca.key", "ca.pem"),
        contents().keySet().stream().filter(file -> file.startsWith("ca")).toList());
  }

  @Test
  void shouldReplaceACaWhoseKeyIsLostAndKeepOtherTrustedCas() throws Exception {
    var other = GeneratedCluster.write(directory.resolve("other"), 1, Duration.ZERO);
    var cluster = new GeneratedCluster(directory.resolve("ours"), "127.0.0.1");
    cluster.run(0, "cluster init --dir DIR --kubernetes shop");
    cluster.write("server/ca.pem", other.read("ca.pem") + cluster.read("ca.pem"));
    Files.delete(directory.resolve("ours/ca.key"));
    assertTrue(cluster.run(2, "cluster renew --dir DIR").contains("replace-ca"));

    for (String stage : List.of("trust", "sign", "drop")) {
      cluster.run(0, "cluster replace-ca --dir DIR " + stage);
    }

    assertEquals(other.read("ca.pem") + cluster.read("ca.pem"), cluster.read("server/ca.pem"));
    Path server = directory.resolve("ours/server");
    LinkTls.check(
        directory.resolve("ours/ca.pem"),
        server.resolve("holdfast-2.pem"),
        server.resolve("holdfast-2.key"),
        "holdfast-2");
  }

  private List<X509Certificate> certificates(String file) {
    return CertificateExpiry.certificates(directory.resolve(file));
  }

  private static boolean trusts(List<X509Certificate> authorities, X509Certificate node) {
    return authorities.stream().anyMatch(each -> CertificateExpiry.signed(each, node));
  }

  private Map<String, String> contents() throws IOException {
    var found = new TreeMap<String, String>();
    try (var files = Files.walk(directory)) {
      for (Path file :
          files.filter(each -> Files.isRegularFile(each) && !each.endsWith(".lock")).toList()) {
        found.put(directory.relativize(file).toString(), Files.readString(file));
      }
    }
    return found;
  }

  private List<String> changedSince(Map<String, String> before) throws IOException {
    Map<String, String> now = contents();
    assertTrue(now.keySet().containsAll(before.keySet()));
    return now.keySet().stream().filter(file -> !now.get(file).equals(before.get(file))).toList();
  }
}

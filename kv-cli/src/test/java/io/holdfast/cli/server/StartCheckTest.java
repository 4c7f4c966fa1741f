package io.holdfast.cli.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.cli.cluster.init.GeneratedCluster;
import io.holdfast.cli.config.ServerConfig;
import io.holdfast.node.HoldfastNode;
import io.holdfast.testkit.Eventually;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what {@code cluster status --check} makes of a running node's edited files. */
@Timeout(120)
@Tag("extended")
class StartCheckTest {
  private static final String CHECK = "cluster status --check";
  private static final String CONFIG = "n1/holdfast.conf";
  private static final String UNSET = "max_connections: $HOLDFAST_TEST_UNSET\n";

  @TempDir Path directory;
  private GeneratedCluster cluster;
  private HoldfastNode node;
  private ConfigReloader reloader;
  private StartCheck check;

  @BeforeEach
  void start() throws Exception {
    cluster = GeneratedCluster.write(directory, 1, Duration.ZERO);
    var source = new ConfigSource(directory.resolve(CONFIG), new TlsFlags(), new ClusterFlags());
    ServerConfig config = source.read();
    var files = FileVersions.of(source.files(config));
    node = cluster.startMember("n1");
    var control = node.cluster().orElseThrow();
    Eventually.until(
        Duration.ofSeconds(60),
        "a ready node",
        () -> control.status().join().nodes().get(0).ready());
    reloader = new ConfigReloader(node, source, config, files);
    check =
        new StartCheck(
            source,
            config,
            files,
            changed ->
                HoldfastNode.builder()
                    .memory()
                    .listen(0)
                    .tls(Objects.requireNonNull(changed.tls()))
                    .check(),
            reloader);
    node.checkFilesWith(check);
  }

  @AfterEach
  void stop() {
    reloader.close();
    node.close();
  }

  @Test
  void shouldPassFilesThatOnlyNeedARestart() throws Exception {
    edit(text -> text.replaceFirst("(?m)^tls \\{", "tls { verify: true, ca_file: ca.pem,"));

    assertTrue(reloader.failure().contains("restart it"), reloader::failure);
    assertFalse(cluster.admin(0, node, CHECK).contains("warning"));
    assertFalse(cluster.admin(0, node, "status").contains("refuses"));
  }

  @Test
  void shouldOnlyWarnOfAVariableThatTheProcessLacks() throws Exception {
    edit(text -> text + UNSET);

    String printed = cluster.admin(0, node, CHECK);
    assertTrue(printed.matches("(?s).*warning: .*n1.*HOLDFAST_TEST_UNSET.*"), printed);
    assertTrue(cluster.admin(0, node, "status").contains("not checked: the files of node n1"));
  }

  @Test
  void shouldFindATypingErrorAfterAnUnsetVariable() throws Exception {
    edit(text -> text + UNSET + "max_paylaod: 1m\n");

    String printed = cluster.admin(1, node, CHECK);
    assertTrue(printed.contains("'max_paylaod' is unknown"), printed);
  }

  @ParameterizedTest
  @ValueSource(strings = {"node.pem", "\\$HOLDFAST_TEST_UNSET"})
  void shouldFindAMissingFileDespiteAnUnsetVariable(String certificate) throws Exception {
    edit(text -> text.replaceFirst("\"?node.pem\"?", certificate) + UNSET);
    cluster.admin(0, node, CHECK);

    edit(text -> text.replaceFirst("node.key", "nod.key"));

    String printed = cluster.admin(1, node, CHECK);
    assertTrue(printed.contains("nod.key"), printed);
  }

  @Test
  void shouldNotTakeUsersWithAnUnsetRightForLost() throws Exception {
    cluster.write(
        "n1/users.conf",
        "authorization { users: [ { user: a, password: b, buckets { x: $HOLDFAST_TEST_UNSET } } ] }");
    edit(text -> text);

    assertTrue(cluster.admin(0, node, CHECK).contains("HOLDFAST_TEST_UNSET"));
  }

  @Test
  void shouldOnlyWarnOfAnUnsetNkeyButRefuseAnInvalidOne() throws Exception {
    String users = "authorization { users: [ { nkey: $HOLDFAST_TEST_UNSET } ] }";
    cluster.write("n1/users.conf", users);
    edit(text -> text);
    assertTrue(cluster.admin(0, node, CHECK).contains("HOLDFAST_TEST_UNSET"));

    cluster.write("n1/users.conf", users.replace("]", ", { nkey: UTYPO } ]"));
    edit(text -> text);
    assertTrue(cluster.admin(1, node, CHECK).contains("nkey"));
  }

  @Test
  void shouldRefuseALiteralThatLooksLikeAnUnsetVariable() throws Exception {
    edit(text -> text + "max_connections: \"$unset.X\"\n");

    assertTrue(reloader.failure().contains("max_connections"), reloader::failure);
    assertTrue(cluster.admin(1, node, CHECK).contains("max_connections"));
  }

  @Test
  void shouldRefuseLostUsersDespiteAnUnsetVariable() throws Exception {
    cluster.write("n1/users.conf", "");
    edit(text ->
        UNSET + text.replaceFirst("cluster \\{", "$0 election_timeout: \\$HOLDFAST_TEST_UNSET,"));

    assertTrue(cluster.admin(1, node, CHECK).contains("no users"));
  }

  @Test
  void shouldRefuseFilesThatHaveLostTheirUsers() throws Exception {
    cluster.write("n1/users.conf", "");
    edit(text -> text);

    assertTrue(cluster.admin(1, node, CHECK).contains("no users"));
  }

  @Test
  void shouldPassKeyFilesThatHaveMoved() throws Exception {
    Files.move(directory.resolve("n1/node.key"), directory.resolve("n1/moved.key"));
    assertTrue(cluster.admin(1, node, CHECK).contains("refuses its files"));

    edit(text -> text.replace("node.key", "moved.key"));

    assertFalse(cluster.admin(0, node, CHECK).contains("refuses its files"));
  }

  @Test
  void shouldOnlyWarnIfTheFilesAreStillBeingRead() {
    readAfter(Duration.ofSeconds(60));

    assertEquals(
        1,
        cluster
            .admin(0, node, CHECK)
            .lines()
            .filter(line -> line.matches("warning: .*not finished.*"))
            .count());
  }

  @Test
  void shouldFindATypingErrorInFilesThatAreSlowToRead() throws Exception {
    edit(text -> text + "max_paylaod: 1m\n");
    readAfter(Duration.ofSeconds(2));

    String printed = cluster.admin(1, node, CHECK);
    assertTrue(printed.contains("'max_paylaod' is unknown"), printed);
  }

  private void readAfter(Duration delay) {
    node.checkFilesWith(() -> {
      LockSupport.parkNanos(delay.toNanos());
      return check.get();
    });
  }

  private void edit(UnaryOperator<String> change) throws Exception {
    cluster.write(CONFIG, change.apply(cluster.read(CONFIG)));
    reloader.poll();
    reloader.poll();
  }
}

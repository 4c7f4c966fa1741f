package io.holdfast.cli.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.cli.CommandsOnAServer;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.internal.MessageHeader;
import io.holdfast.net.access.AccessRules;
import io.holdfast.net.access.Permissions;
import io.holdfast.net.access.User;
import io.holdfast.node.HoldfastNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the history says who changed a setting, and why. */
@Timeout(60)
@Tag("extended")
class ChangeOriginTest {
  private static final AccessRules USERS =
      AccessRules.ofUsers(List.of(User.withPassword("ann", "pw", Permissions.ALL)));

  private final CommandsOnAServer config =
      new CommandsOnAServer(
          "config", HoldfastNode.builder().memory().listen(0).access(USERS).start(), "ann:pw@");
  private Bucket bucket;

  @BeforeEach
  void createBucket() throws InterruptedException {
    bucket = config.store().createBucket(BucketConfig.builder("app").history(20).build());
  }

  @AfterEach
  void close() {
    config.close();
  }

  @Test
  void shouldShowTheAuthorAndMessageOfEachKindOfChange() throws Exception {
    bucket.put("a", Bytes.utf8("0"));
    config.done("set", "app", "a=1");
    config.done("set", "app", "--unset", "a", "--message", "größer: 100%");
    config.done("rollback", "app", "2", "-m", "undo");
    config.done("stage", "app", "a=2", "--percent", "10", "-m", "try it");
    config.done("stage", "app", "--percent", "50");
    config.done("promote", "app");
    config.done("stage", "app", "a=3", "-m", "try it");
    config.done("promote", "app", "-m", "it works");

    assertEquals(
        List.of(
            "",
            ", by ann",
            ", by ann: größer: 100%",
            ", by ann: undo",
            ", by ann: try it",
            ", by ann: it works"),
        origins());
    String json = config.done("history", "app", "--json");
    assertTrue(json.contains("\"author\":\"ann\",\"message\":\"undo\""), json);
  }

  @Test
  void shouldNotGiveTheMessageToNeighbours(@TempDir Path directory) throws Exception {
    Path file = directory.resolve("app.properties");
    config.done("import", "app", Files.writeString(file, "m.z=1\nm.a=1\n").toString(), "-m", "one");
    Files.writeString(file, "m.z=1\nm.new=1\nm.a=1\n");
    config.done("import", "app", file.toString(), "-m", "two");

    assertEquals(List.of("one", "reordered"), messages("m.z"));
    assertEquals(List.of("two"), messages("m.new"));
    assertEquals(List.of(", by ann: one", ", by ann: two"), origins());
  }

  @Test
  void shouldKeepAMessageOnOneLine() {
    config.done("set", "app", "a=1", "-m", "x\nat revision 9\u001b[2J");

    assertEquals(1, origins().size());
    assertFalse(config.printed().contains("\u001b"), config.printed());
  }

  @Test
  void shouldRefuseAMessageThatIsTooLongOrHasNoChange() throws InterruptedException {
    config.refused(ExitCode.USAGE, "at most 512", "set", "app", "a=1", "-m", "ü".repeat(257));
    config.refused(ExitCode.USAGE, "with the settings", "stage", "app", "-m", "why");

    assertEquals(0, bucket.status().lastRevision());
  }

  private List<String> origins() {
    return config
        .done("history", "app")
        .lines()
        .filter(line -> line.startsWith("at revision"))
        .map(line -> line.substring(line.indexOf('Z') + 1))
        .toList();
  }

  private List<String> messages(String key) throws InterruptedException {
    return bucket.history(key).items().stream()
        .map(entry -> MessageHeader.in(entry.headers()).orElse(""))
        .toList();
  }
}

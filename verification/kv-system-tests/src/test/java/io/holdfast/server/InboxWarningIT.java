package io.holdfast.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.support.ServerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("G40")
@Tag("extended")
class InboxWarningIT {
  @TempDir Path directory;

  @Test
  void shouldWarnAboutRestrictedUsersWhoCanReadOtherUsersInboxes() throws Exception {
    Path config =
        Files.writeString(
            directory.resolve("holdfast.conf"),
            """
            authorization { users [
              { user: admin, password: p }
              { user: app, password: p, buckets { b: write } }
              { user: denied, password: p, permissions { publish { deny: "$KV.b.>" } } }
              { user: own, password: p, permissions { publish: "a.>", subscribe: "_INBOX.own.>" } }
              { user: mixed, password: p, buckets { b: read }, permissions { subscribe: "a.>" } }
              { user: team, password: p, permissions { publish: "a.>", subscribe: "_INBOX.>" } }
            ] }
            """);

    ServerProcess.start(directory.resolve("data"), 0, "--config", config.toString()).close();

    List<String> warnings =
        Files.readAllLines(directory.resolve("data.err")).stream()
            .filter(line -> line.contains("_INBOX"))
            .toList();
    assertEquals(1, warnings.size(), warnings.toString());
    assertTrue(warnings.get(0).contains("[denied, team]"), warnings.get(0));
  }
}

package io.holdfast.cli.support;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.net.access.AccessRules;
import io.holdfast.net.access.Permissions;
import io.holdfast.net.access.User;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.node.HoldfastNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@Timeout(60)
class LoginOptionsTest {
  @TempDir private Path folder = Path.of("");

  private RemoteOptions options(String url, String... flags) {
    var options = RemoteOptions.to(url);
    CommandLine.populateCommand(new LoginOptions(), flags).applyTo(options);
    return options.build();
  }

  private void rotate(Path file, Function<String, AccessRules> rules, String... flags)
      throws Exception {
    Files.writeString(file, "first\n");
    try (var node = HoldfastNode.builder().memory().listen(0).access(rules.apply("first")).start();
        var store = RemoteStore.connect(options(node.url().orElseThrow(), flags))) {
      Files.writeString(file, "second\n");
      node.reload(rules.apply("second"), null);

      assertEquals(List.of(), store.buckets());
    }
  }

  @Test
  void shouldReadThePasswordFileForEachConnection() throws Exception {
    Path file = folder.resolve("password");

    rotate(
        file,
        secret -> AccessRules.ofUsers(List.of(User.withPassword("app", secret, Permissions.ALL))),
        "--user=app",
        "--password-file=" + file);
  }

  @Test
  void shouldReadTheTokenFileForEachConnection() throws Exception {
    Path file = folder.resolve("token");

    rotate(file, secret -> AccessRules.ofToken(secret, Permissions.ALL), "--token-file=" + file);
  }

  @Test
  void shouldRejectAMissingFileBeforeConnecting() {
    assertThrows(
        InvalidArgumentException.class,
        () -> options("nats://127.0.0.1:1", "--token-file=" + folder.resolve("missing")));
  }
}

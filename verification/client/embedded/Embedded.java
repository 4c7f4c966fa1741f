import io.holdfast.kv.BucketConfig;
import io.holdfast.net.access.AccessRules;
import io.holdfast.net.access.Permissions;
import io.holdfast.net.access.User;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.net.tls.ClientTls;
import io.holdfast.net.tls.TlsOptions;
import io.holdfast.node.HoldfastNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Logs in to an embedded server over TLS. The arguments are the directory of 'cluster init', its
 * host, and the hash of the administrator's password.
 */
public final class Embedded {
  public static void main(String[] args) throws Exception {
    Path files = Path.of(args[0]);
    try (var node =
            HoldfastNode.builder()
                .data(files.resolve("embedded"))
                .listen(args[1], 0)
                .http(0)
                .tls(TlsOptions.of(files.resolve("n1/node.pem"), files.resolve("n1/node.key")))
                .access(
                    AccessRules.ofUsers(
                        List.of(User.withPassword("admin", args[2], Permissions.ALL))))
                .start();
        var store =
            RemoteStore.connect(
                RemoteOptions.to(node.url().orElseThrow())
                    .tls(ClientTls.SYSTEM.trust(files.resolve("ca.pem")))
                    .user("admin", Files.readString(files.resolve("admin.password")).strip())
                    .connectTimeout(Duration.ofSeconds(60))
                    .build())) {
      store.openOrCreateBucket(BucketConfig.of("orders")).put("last", "42");
    }
  }
}

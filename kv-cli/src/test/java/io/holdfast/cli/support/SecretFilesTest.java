package io.holdfast.cli.support;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.cli.CommandOutput;
import io.holdfast.cli.cluster.init.GeneratedCluster;
import io.holdfast.kv.internal.tls.CertificateExpiry;
import io.holdfast.net.access.AccessRules;
import io.holdfast.net.access.Permissions;
import io.holdfast.node.HoldfastNode;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Passes secrets, keys and users as people and other tools save them. */
@Timeout(120)
@Tag("extended")
class SecretFilesTest {
  private static final String CHECK = "server --check -c DIR/n1/holdfast.conf";
  private static final String TOKEN = "sécret";

  @TempDir Path directory;

  private static List<byte[]> encodings(String text) {
    var all = new ArrayList<byte[]>();
    all.add(text.getBytes(UTF_8));
    for (Charset charset : List.of(UTF_8, UTF_16LE, UTF_16BE)) {
      all.add(("\uFEFF" + text.replace("\n", "\r\n")).getBytes(charset));
    }
    return all;
  }

  private static HoldfastNode server() {
    var rules = AccessRules.ofToken(TOKEN, Permissions.ALL);
    return HoldfastNode.builder().memory().listen(0).access(rules).start();
  }

  private String login(int expected, HoldfastNode node, byte[] content) throws Exception {
    Path file = Files.write(directory.resolve("token"), content);
    return CommandOutput.of(
        expected, "kv ls -s " + node.url().orElseThrow() + " --token-file " + file);
  }

  @Test
  void shouldReadATokenInEveryEncoding() throws Exception {
    try (var node = server()) {
      for (byte[] content : encodings(TOKEN + "\nsecond line\n")) {
        login(0, node, content);
      }
      assertTrue(login(2, node, TOKEN.getBytes(ISO_8859_1)).contains("save it as UTF-8"));
      assertTrue(login(2, node, "token".getBytes(UTF_16LE)).contains("NUL character"));
    }
  }

  @Test
  void shouldNameTheLikelyCauseOfARefusedLogin() throws Exception {
    try (var node = server()) {
      for (var each :
          Map.of("%s ", "space", "\u200b%s", "invisible", "“%s”", "quotation").entrySet()) {
        String printed = login(4, node, each.getKey().replace("%s", TOKEN).getBytes(UTF_8));
        assertTrue(printed.contains(each.getValue()), printed);
        assertFalse(printed.contains(TOKEN), printed);
      }
    }
  }

  @Test
  void shouldWarnOfAPasswordInTypographicQuotes() throws Exception {
    var cluster = new GeneratedCluster(directory, "127.0.0.1");
    cluster.write("users.conf", "authorization { user: app, password: “hunter2” }");

    String printed = cluster.run(0, "server --check -c DIR/users.conf");

    assertTrue(printed.contains("quotation marks"), printed);
    assertFalse(printed.contains("hunter2"), printed);
  }

  @Test
  void shouldReadKeysCertificatesAndUsersInEveryEncoding() throws Exception {
    var cluster = GeneratedCluster.write(directory, 1, Duration.ZERO);
    for (String file : List.of("n1/node.key", "n1/node.pem", "n1/ca.pem", "n1/users.conf")) {
      for (byte[] content : encodings(cluster.read(file))) {
        Files.write(directory.resolve(file), content);
        assertEquals("the configuration is valid\n", cluster.run(0, CHECK));
      }
    }
  }

  @Test
  void shouldRefuseKeysCertificatesAndUsersInOtherEncodings() throws Exception {
    var cluster = GeneratedCluster.write(directory, 1, Duration.ZERO);
    for (String file : List.of("n1/node.key", "n1/node.pem", "n1/ca.pem", "n1/users.conf")) {
      String text = cluster.read(file);
      for (byte[] content :
          List.of(text.getBytes(UTF_16LE), ("# é\n" + text).getBytes(ISO_8859_1))) {
        Files.write(directory.resolve(file), content);
        String printed = cluster.run(2, CHECK);
        assertTrue(printed.contains(file + ":1: the text "), printed);
        assertTrue(printed.contains("save it as UTF-8"), printed);
      }
      cluster.write(file, text);
    }
  }

  @Test
  void shouldReadABinaryCertificate() throws Exception {
    var cluster = GeneratedCluster.write(directory, 1, Duration.ZERO);
    Path file = directory.resolve("n1/ca.pem");
    Files.write(file, CertificateExpiry.certificates(file).getFirst().getEncoded());

    assertEquals("the configuration is valid\n", cluster.run(0, CHECK));
  }

  @Test
  void shouldReadEachPipeOnce() throws Exception {
    var cluster = GeneratedCluster.write(directory, 1, Duration.ZERO);
    var writers = new ArrayList<Process>();
    try {
      for (String file : List.of("admin.password", "ca.pem", "n1/node.key", "n1/users.conf")) {
        run("mv " + file + " " + file + ".source && mkfifo " + file);
        writers.add(start("exec cp " + file + ".source " + file));
      }
      try (var node = cluster.standalone().start()) {
        cluster.run(
            0,
            "status --user admin --password-file DIR/admin.password --tls-ca DIR/ca.pem -s "
                + node.url().orElseThrow());
      }
    } finally {
      writers.forEach(Process::destroyForcibly);
    }
  }

  /** The encodings and the lifetime are those of cert-manager. */
  @Test
  void shouldAcceptAShortLivedCertificateWithAPkcs1OrSec1Key() throws Exception {
    assumeTrue(start("command -v openssl").waitFor() == 0, "openssl is not installed");
    var cluster = GeneratedCluster.write(directory, 1, Duration.ZERO);
    for (String key : List.of("genrsa -traditional 2048", "ecparam -genkey -name secp384r1")) {
      run("openssl " + key + " > n1/node.key");
      run(
          "openssl req -x509 -key n1/node.key -subj /CN=n1 -days 7 -CA ca.pem -CAkey ca.key -out n1/node.pem"
              + " -addext subjectAltName=DNS:n1,IP:"
              + cluster.host());
      assertFalse(cluster.read("n1/node.key").contains("BEGIN PRIVATE KEY"));

      assertEquals("the configuration is valid\n", cluster.run(0, CHECK));
      try (var node = cluster.standalone().start()) {
        String printed =
            cluster.run(
                0,
                "status --user admin --password-file DIR/admin.password --tls-ca DIR/ca.pem -s "
                    + node.url().orElseThrow());
        assertTrue(printed.contains("no problems"), printed);
      }
    }
  }

  private Process start(String script) throws Exception {
    return new ProcessBuilder("sh", "-c", script)
        .directory(directory.toFile())
        .redirectErrorStream(true)
        .start();
  }

  private void run(String script) throws Exception {
    Process process = start(script);
    String printed = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, process.waitFor(), printed);
  }
}

package io.holdfast.cli.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.cli.cluster.init.GeneratedCluster;
import io.holdfast.kv.internal.tls.CertificateExpiry;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.Base64;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("G44")
@Timeout(60)
@Tag("extended")
class HttpsTest {
  @TempDir Path directory;

  @Test
  void shouldServeTheConsoleWithTheCurrentCertificate() throws Exception {
    var cluster = GeneratedCluster.write(directory, 1, Duration.ofDays(800));
    String login = "admin:" + cluster.password("admin");
    try (var node = cluster.standalone().https(cluster.host(), 0).start()) {
      String url = node.httpUrl().orElseThrow() + "/ui/api/problems";
      assertEquals(401, get(url, "admin:wrong").statusCode());
      assertTrue(get(url, login).body().contains("certificate-expiring"));
      assertThrows(IOException.class, () -> get(url.replace("https:", "http:"), login));

      cluster.run(0, "cluster renew --dir DIR");
      node.reload(cluster.config("n1").access(), cluster.config("n1").tls());

      HttpResponse<String> renewed = get(url, login);
      assertFalse(renewed.body().contains("certificate-expiring"), renewed.body());
      assertEquals(
          CertificateExpiry.certificates(directory.resolve("n1/node.pem")).get(0),
          renewed.sslSession().orElseThrow().getPeerCertificates()[0]);
    }
  }

  @Test
  void shouldRequireACertificateForHttpsAndUsersForNonLoopbackAddresses() throws Exception {
    var cluster = GeneratedCluster.write(directory, 1, Duration.ZERO);
    String tls = " --tls-cert DIR/n1/node.pem --tls-key DIR/n1/node.key";

    assertTrue(cluster.run(2, "server --check --https 0").contains("configure TLS"));
    assertTrue(cluster.run(2, "server --check --https 0 --http 0" + tls).contains("choose one"));
    assertTrue(
        cluster.run(2, "server --check --https 0 --http-host 0.0.0.0" + tls).contains("no users"));

    String config = cluster.read("n1/holdfast.conf");
    cluster.write("n1/holdfast.conf", config + "https_port: 8443\n");
    assertTrue(
        cluster.run(2, "server --check -c DIR/n1/holdfast.conf").contains("conflicts with http"));
    cluster.write("n1/holdfast.conf", config.replace("http: \"127.0.0.1", "https: \"0.0.0.0"));
    cluster.run(0, "server --check -c DIR/n1/holdfast.conf");
  }

  private HttpResponse<String> get(String url, String login) throws Exception {
    var trusted = KeyStore.getInstance(KeyStore.getDefaultType());
    trusted.load(null, null);
    trusted.setCertificateEntry(
        "ca", CertificateExpiry.certificates(directory.resolve("ca.pem")).get(0));
    var managers = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    managers.init(trusted);
    var context = SSLContext.getInstance("TLS");
    context.init(null, managers.getTrustManagers(), null);
    String basic = Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8));
    return HttpClient.newBuilder()
        .sslContext(context)
        .build()
        .send(
            HttpRequest.newBuilder(URI.create(url))
                .header("Authorization", "Basic " + basic)
                .build(),
            HttpResponse.BodyHandlers.ofString());
  }
}

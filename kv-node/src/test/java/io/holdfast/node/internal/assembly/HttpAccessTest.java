package io.holdfast.node.internal.assembly;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Waiting;
import io.holdfast.net.access.AccessRules;
import io.holdfast.net.access.Permissions;
import io.holdfast.net.server.internal.http.Answer;
import io.holdfast.net.server.internal.http.PageRequest;
import io.holdfast.node.internal.HttpAccess;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HttpAccessTest {
  @ParameterizedTest
  @CsvSource({
    // client, Host header, insecure, open NATS port, client certificates, allowed
    "127.0.0.1, localhost:8222, false, false, false, true",
    "::1, [::1]:8222, false, false, false, true",
    "127.0.0.1, NODE.example:80, false, false, false, true",
    "127.0.0.1, other.example, true, true, false, false",
    "127.0.0.1, 127.0.0.1.other.example, false, false, false, false",
    "127.0.0.1, '', false, false, false, false",
    "127.0.0.1, localhost, false, false, true, false",
    "192.0.2.1, localhost, false, true, false, false",
    "192.0.2.1, 192.0.2.2, true, false, false, false",
    "192.0.2.1, 192.0.2.2, true, true, false, true"
  })
  void shouldRestrictHttpAccessAtLeastAsStrictlyAsTheNatsPort(
      String from,
      String host,
      boolean insecure,
      boolean remote,
      boolean certificates,
      boolean allowed)
      throws Exception {
    try (var access =
        new HttpAccess(
            AccessRules.OPEN,
            new HttpAccess.Exposure(
                insecure, remote, certificates, List.of("node.example"), false))) {
      assertEquals(allowed, access.rejection(request(from, host)).isEmpty());
    }
  }

  @ParameterizedTest
  @CsvSource({"127.0.0.1, 200", "192.0.2.1, 403"})
  void shouldServeTheStatusPageOnlyToLoopbackClients(String from, int status) throws Exception {
    var page =
        MonitoringServer.localOnly(
            any -> CompletableFuture.completedStage(Answer.text(200, "status")));
    assertEquals(status, Waiting.on(page.answer(request(from, "localhost"))).status());
  }

  @ParameterizedTest
  @CsvSource({"true, true, true", "false, true, false", "true, false, false"})
  void shouldAllowRemoteHttpsOnlyIfAuthenticationIsOnAndTheNatsPortIsExposed(
      boolean users, boolean remote, boolean allowed) throws Exception {
    try (var access =
        new HttpAccess(
            users ? AccessRules.ofToken("secret", Permissions.ALL) : AccessRules.OPEN,
            new HttpAccess.Exposure(false, remote, false, List.of(), true))) {
      assertEquals(allowed, access.rejection(request("192.0.2.1", "kv.example")).isEmpty());
    }
  }

  @ParameterizedTest
  @CsvSource({"127.0.0.1, 200", "192.0.2.1, 403"})
  void shouldServeUnexposedMetricsOnlyToLoopbackClients(String from, int status) throws Exception {
    var page =
        MonitoringServer.unexposed(
            any -> CompletableFuture.completedStage(Answer.text(200, "up 1")));
    assertEquals(status, Waiting.on(page.answer(request(from, "localhost"))).status());
  }

  @Test
  void shouldAcceptANonLoopbackAddressOnlyIfHttpIsExposed() {
    var settings = new HttpSettings("192.0.2.1", 0, false);
    assertEquals("192.0.2.1", settings.address(true).getHostAddress());
    assertThrows(InvalidArgumentException.class, () -> settings.address(false));
  }

  private static PageRequest request(String from, String host) throws Exception {
    return new PageRequest(InetAddress.getByName(from), host, "", Map.of());
  }
}

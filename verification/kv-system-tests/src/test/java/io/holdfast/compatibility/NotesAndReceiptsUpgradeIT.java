package io.holdfast.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.jr.ob.JSON;
import io.holdfast.cli.Holdfast;
import io.holdfast.testkit.Eventually;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that the current build reads the partition notes and agent receipts of a release. */
@Tag("compatibility")
@Timeout(900)
class NotesAndReceiptsUpgradeIT {
  private static final List<String> HOLDS =
      List.of(
          "locks/m?",
          "read-locks/r?",
          "write-locks/w?",
          "semaphores/s?permits=3&",
          "elections/e?value=v&",
          "groups/g?value=v&");

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final List<Process> clients = new ArrayList<>();

  @TempDir Path directory;

  static Stream<Build> releases() {
    return Build.RELEASES.stream().filter(Build::hasNotesAndReceipts);
  }

  @AfterEach
  void killClients() {
    clients.forEach(client -> client.destroyForcibly().onExit().join());
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("releases")
  void shouldReportANoteAndReleaseEachReceipt(Build release) throws Exception {
    try (var servers = new Servers(directory, 1)) {
      servers.start(release);
      String url = servers.urls().get(0);
      String earlier = startAgent(release, url);
      var receipts = new ArrayList<Object>();
      for (String hold : HOLDS) {
        receipts.add(post(earlier + "/v1/acquire/" + hold + "ttl=1h").get("receipt"));
      }
      killClients();
      servers.kill();

      servers.start(Build.CURRENT);

      // A note ends with its worker, so the worker must be running.
      clients.add(release.start(FailingWorker.class, List.of(url), directory.resolve("worker")));
      String current = startAgent(Build.CURRENT, url);
      for (Object receipt : receipts) {
        assertEquals(true, release(current, receipt), receipt::toString);
        assertEquals(false, release(current, receipt), receipt::toString);
      }
      Eventually.until(Client.TIMEOUT, "the note in status", () -> reportsTheFailure(url));
    }
  }

  private static boolean reportsTheFailure(String url) throws ReflectiveOperationException {
    return CommandResult.of("status --timeout 1m --url", url).out().contains(FailingWorker.FAILURE);
  }

  /** Returns the agent's URL, once it is connected. */
  private String startAgent(Build build, String server) throws Exception {
    Path log = directory.resolve("agent-" + build);
    var arguments = List.of("agent", "--json", "--port=0", "--ttl=1h", "--url=" + server);
    clients.add(build.start(Holdfast.class, arguments, log));
    Eventually.until(Client.TIMEOUT, "the agent; see " + log, () -> firstJson(log).isPresent());
    String url = (String) JSON.std.mapFrom(firstJson(log).orElseThrow()).get("url");
    var health = HttpRequest.newBuilder(URI.create(url + "/v1/health")).build();
    Eventually.until(
        Client.TIMEOUT,
        "the agent's connection",
        () -> http.send(health, HttpResponse.BodyHandlers.discarding()).statusCode() == 200);
    return url;
  }

  private static Optional<String> firstJson(Path log) throws Exception {
    return Files.readAllLines(log).stream().filter(line -> line.matches("\\{.*}")).findFirst();
  }

  /** Uses a new ID, because the agent repeats its answer for one that it knows. */
  private Object release(String agent, Object receipt) throws Exception {
    return post(agent + "/v1/release/" + UUID.randomUUID() + "?receipt=" + receipt).get("released");
  }

  private Map<String, Object> post(String url) throws Exception {
    var request = HttpRequest.newBuilder(URI.create(url)).POST(HttpRequest.BodyPublishers.noBody());
    var response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    assertEquals(200, response.statusCode(), response.body());
    return JSON.std.mapFrom(response.body());
  }
}

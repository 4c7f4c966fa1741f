package io.holdfast.compatibility;

import com.fasterxml.jackson.jr.ob.JSON;
import io.holdfast.cli.Holdfast;
import io.holdfast.kv.BucketConfig;
import io.holdfast.locks.Locks;
import io.holdfast.node.HoldfastNode;
import java.io.BufferedReader;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Records the routes, statuses and JSON lines of {@code holdfast agent}. */
final class AgentProbe {
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final Surface surface;
  private final String url;

  private AgentProbe(Surface surface, String url) {
    this.surface = surface;
    this.url = url;
  }

  static void run(Surface surface) throws Exception {
    try (var node = HoldfastNode.builder().memory().listen(0).start();
        var locks = Locks.on(node.store())) {
      var command = new ArrayList<String>();
      command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
      command.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
      command.addAll(
          List.of("-cp", System.getProperty("java.class.path"), Holdfast.class.getName()));
      command.addAll(List.of("agent", "--json", "--port=0", "--ttl=1m", "--timeout=1m"));
      command.add("--url=" + node.url().orElseThrow());
      Process agent =
          new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
      try {
        String started = lines(agent.getInputStream()).readLine();
        surface.addJson("agent", started);
        var probe = new AgentProbe(surface, (String) JSON.std.mapFrom(started).get("url"));
        probe.routes(locks);
        node.store().createBucket(BucketConfig.of("settings")).put("k", "v");
        probe.renewedHolds();
      } finally {
        agent.destroyForcibly();
      }
    }
  }

  @SuppressWarnings("try") // An open response keeps its hold.
  private void routes(Locks locks) throws Exception {
    try (var lock = request("POST", "/v1/locks/l?wait=30s");
        var unusedPermit = request("POST", "/v1/semaphores/s?permits=3");
        var unusedTerm = request("POST", "/v1/elections/e?value=v")) {
      request("GET", "/v1/locks/l").close();
      request("GET", "/v1/locks/free").close();
      request("GET", "/v1/elections/e").close();
      request("POST", "/v1/locks/l?wait=0").close();
      request("POST", "/v1/locks/l?wait=invalid").close();
      record("POST /v1/locks/l", lock.readLine());
      locks.evict("l", locks.status("l").holder().orElseThrow());
      for (String line = lock.readLine(); line != null; line = lock.readLine()) {
        record("POST /v1/locks/l", line);
        if (line.contains("\"lost\"")) {
          break;
        }
      }
    }
  }

  private void renewedHolds() throws Exception {
    for (String route :
        List.of(
            "acquire/locks/m?id=m&wait=30s&ttl=1m&at_most=1h&owner=o&value=v",
            "acquire/locks/m?wait=0",
            "acquire/read-locks/r?id=r",
            "acquire/write-locks/w?id=w",
            "acquire/semaphores/p?id=p&permits=3",
            "acquire/elections/leader?id=leader&value=v",
            "acquire/groups/g?id=g&value=v",
            "renew/m",
            "release/m",
            "renew/m")) {
      request("POST", "/v1/" + route).close();
    }
    for (String route :
        List.of("watch/elections/leader", "watch/groups/g", "watch/settings/settings", "health")) {
      request("GET", "/v1/" + route).close();
    }
  }

  /** Records the status and the first line, and returns the rest of the response. */
  private BufferedReader request(String method, String route) throws Exception {
    var response =
        http.send(
            HttpRequest.newBuilder(URI.create(url + route))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .timeout(Client.TIMEOUT)
                .build(),
            HttpResponse.BodyHandlers.ofInputStream());
    surface.add("route agent " + method + " " + route + " " + response.statusCode());
    BufferedReader body = lines(response.body());
    record(method + " " + route, body.readLine());
    return body;
  }

  private void record(String request, String line) throws Exception {
    Object event = JSON.std.mapFrom(line).get("event");
    surface.addJson("agent " + request + (event == null ? "" : " " + event), line);
  }

  private static BufferedReader lines(InputStream stream) {
    return new BufferedReader(new InputStreamReader(stream, StandardCharsets.UTF_8));
  }
}

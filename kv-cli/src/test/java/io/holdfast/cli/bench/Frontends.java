package io.holdfast.cli.bench;

import io.holdfast.cli.support.CliProcess;
import io.holdfast.cli.support.FreePorts;
import io.holdfast.cli.support.ProcessWorkspace;
import io.holdfast.testkit.Eventually;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The command line and an agent, as processes that use one server. */
final class Frontends {
  private final ProcessWorkspace place;
  private final String url;
  private final int port;
  private final Process agent;

  Frontends(ProcessWorkspace place, String url) throws Exception {
    this.place = place;
    this.url = url;
    this.port = FreePorts.find(1).get(0);
    this.agent = launch("agent", "--port", String.valueOf(port));
    await("health");
  }

  /** Waits until the agent answers a read, which fails while it is loading. */
  void await(String path) throws Exception {
    Eventually.until(Duration.ofMinutes(1), "the agent's " + path, () -> answers(path));
  }

  long agentPid() {
    return agent.pid();
  }

  /** Runs a command, which must succeed. {@code status} may also find a problem. */
  void command(String verb, String... arguments) throws IOException, InterruptedException {
    if (launch(verb, arguments).waitFor() > (verb.equals("status") ? 1 : 0)) {
      throw new IOException("holdfast " + verb + " failed: " + Files.readString(log()));
    }
  }

  /** Sends the agent a request, which must succeed. */
  void request(String method, String path) throws IOException {
    URI uri = URI.create("http://127.0.0.1:" + port + "/v1/" + path);
    var connection = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
    connection.setRequestMethod(method);
    try (InputStream body = connection.getInputStream()) {
      body.transferTo(OutputStream.nullOutputStream());
    }
  }

  private boolean answers(String path) {
    try {
      request("GET", path);
      return true;
    } catch (IOException starting) {
      return false;
    }
  }

  private Process launch(String verb, String... arguments) throws IOException {
    var words = new ArrayList<>(List.of(verb.split(" ", -1)));
    words.addAll(List.of("--url", url));
    words.addAll(List.of(arguments));
    return place.launch(
        CliProcess.client(log(), words).redirectOutput(ProcessBuilder.Redirect.DISCARD));
  }

  private Path log() {
    return place.directory().resolve("clients.log");
  }
}

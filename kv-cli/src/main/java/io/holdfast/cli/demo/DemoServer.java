package io.holdfast.cli.demo;

import io.holdfast.cli.support.CliProcess;
import io.holdfast.cli.support.ProcessWorkspace;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/** The demo's single durable server process. Confined to the demo's main thread. */
final class DemoServer implements DemoStore {
  private final ProcessWorkspace place;
  private String port = "0";
  private String url = "";
  private Process process;

  /** Starts a server on a free port, with its data in {@code place}. */
  DemoServer(ProcessWorkspace place) throws IOException {
    this.place = place;
    this.process = start();
  }

  @Override
  public String url() {
    return url;
  }

  @Override
  public String description() {
    return "server (pid " + process.pid() + ") is listening on " + url;
  }

  @Override
  public int plannedCrashes() {
    return 1;
  }

  @Override
  public boolean isRecovered() {
    return true;
  }

  /** Kills it with SIGKILL and starts it again on the same data and port. */
  @Override
  public long crashAndRestart(DemoView view) throws IOException, InterruptedException {
    kill(view);
    startAgain(view);
    return System.nanoTime();
  }

  void kill(DemoView view) throws InterruptedException {
    view.line("server (pid " + process.pid() + ") is killed (SIGKILL) in mid-run");
    place.kill(process);
  }

  void startAgain(DemoView view) throws IOException {
    process = start();
    view.line("server (pid " + process.pid() + ") restarted with its data");
  }

  private Process start() throws IOException {
    Path log = place.directory().resolve("server.log");
    String data = place.directory().resolve("data").toString();
    Process started = place.launch(CliProcess.server(log, List.of("--data", data, "--port", port)));
    url =
        Progress.awaitUrl(
            started, new BufferedReader(started.inputReader(StandardCharsets.UTF_8)), log);
    port = url.substring(url.lastIndexOf(':') + 1);
    return started;
  }
}

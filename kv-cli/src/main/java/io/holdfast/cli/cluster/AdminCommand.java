package io.holdfast.cli.cluster;

import io.holdfast.cli.support.ClientOptions;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.cluster.ClusterControl;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.net.remote.internal.ClusterClient;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The base class of cluster administration commands: connects, sends a request and prints the
 * result.
 */
abstract class AdminCommand<T> implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ClientOptions client;

  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  @Override
  public final Integer call() throws Exception {
    try (var scheduler = ThreadScheduler.create("holdfast-client");
        var cluster = connect(client, scheduler)) {
      T outcome = await(cluster);
      print(outcome, spec.commandLine().getOut());
      return exitCode(outcome, cluster, spec.commandLine().getErr());
    }
  }

  ClusterClient connect(ClientOptions options, ThreadScheduler scheduler)
      throws InterruptedException {
    return options.cluster(scheduler);
  }

  /** Sends the request and waits for its result. */
  T await(ClusterClient cluster) throws InterruptedException {
    return Waiting.on(request(cluster));
  }

  /** Returns the exit code for a printed result, explaining a failure on {@code err}. */
  int exitCode(T outcome, ClusterClient cluster, PrintWriter err) throws InterruptedException {
    return ExitCode.DONE;
  }

  /** Sends the request. */
  abstract CompletionStage<T> request(ClusterControl cluster);

  /** Prints the result. */
  abstract void print(T outcome, PrintWriter out);

  final boolean json() {
    return json;
  }
}

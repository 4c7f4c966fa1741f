package io.holdfast.cli.elect;

import io.holdfast.cli.held.ChildProcess;
import io.holdfast.cli.held.LeaseOption;
import io.holdfast.cli.held.ShutdownHook;
import io.holdfast.cli.held.StartGate;
import io.holdfast.cli.support.ClientOptions;
import io.holdfast.cli.support.CommandSeparator;
import io.holdfast.cli.support.HelpCommand;
import io.holdfast.cli.support.Limits;
import io.holdfast.election.Candidacy;
import io.holdfast.election.CandidacyState;
import io.holdfast.election.Elections;
import io.holdfast.election.RunPolicy;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.UnauthorisedException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.time.ThreadScheduler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Runs a command while this process is the leader, and groups the election subcommands. */
@Command(
    name = "elect",
    customSynopsis = {
      "holdfast elect [OPTIONS] NAME -- COMMAND...",
      "       holdfast elect ls|observe|resign ..."
    },
    description =
        "Join an election and run a command while this process is the leader. The command"
            + " restarts in each term until it exits on its own.",
    subcommands = {LsCommand.class, ObserveCommand.class, ResignCommand.class, HelpCommand.class},
    footer = {
      "%nHOLDFAST_FENCING_TOKEN holds the leader's epoch; later epochs sort after it. If"
          + " leadership is lost or holdfast is killed, the command is stopped (SIGTERM, then SIGKILL). After"
          + " 'elect resign', the deletion of its key or a pause, it can overlap the next leader,"
          + " so the protected resource must reject stale tokens.",
      "%nIf the election has the name of a subcommand, put it after '--': holdfast elect"
          + " -- ls ./work.sh",
      "%nExit status: that of COMMAND, or 128+n if signal n terminated it.",
      "%nExample: holdfast elect scheduler -- ./scheduler.sh"
    })
public final class ElectCommand implements Callable<Integer> {
  /** Longer than an uncontested election, so the waiting message appears only under contention. */
  private static final Duration SILENT_WAIT = Duration.ofSeconds(1);

  private static final long POLL_MILLIS = 100;

  @Spec private CommandSpec spec;
  @Mixin private ClientOptions client;
  @Mixin private LeaseOption lease = new LeaseOption();

  @Option(
      names = "--value",
      paramLabel = "TEXT",
      defaultValue = "",
      description = "Value to publish to observers while leading, such as an address.")
  private String value = "";

  @Parameters(
      arity = "0..*",
      paramLabel = "NAME -- COMMAND",
      description = "Name of the election, then '--' and the command to run.")
  private List<String> words = List.of();

  @Override
  public Integer call() throws Exception {
    if (words.size() < 2) {
      throw new CommandLine.ParameterException(
          spec.commandLine(),
          "elect needs the name of an election and, after '--', a command to run while leading");
    }
    String name = words.get(0);
    Limits.checkNamed("NAME", name, "the election, such as scheduler");
    lease.check();
    CommandSeparator.check(spec.commandLine(), words);
    // This command reports failed campaigns itself, without a stack trace.
    System.getProperties()
        .putIfAbsent("org.slf4j.simpleLogger.log.io.holdfast.election.internal.TermLoop", "error");
    try (var scheduler = ThreadScheduler.create("holdfast-elect");
        var store = client.connect(scheduler);
        var elections =
            Elections.on(store, lease.options(scheduler, client.defaultBucket(Elections.BUCKET)))) {
      return run(elections, name, scheduler);
    }
  }

  private int run(Elections elections, String name, ThreadScheduler scheduler)
      throws InterruptedException {
    var gate = new StartGate<ChildProcess>();
    var command = new LeaderProcess(words.subList(1, words.size()), lease, gate);
    var hook = ShutdownHook.register(gate, lease.stopTimeout(), elections::close);
    try {
      var once = RunPolicy.DEFAULT.whenReturned(RunPolicy.Then.CLOSE);
      var candidacy =
          elections
              .election(name)
              .runWhileLeader(Bytes.utf8(value), command, once.whenFailed(RunPolicy.Then.CLOSE));
      scheduler.schedule(
          SILENT_WAIT,
          () -> {
            if (candidacy.state() instanceof CandidacyState.Campaigning) {
              spec.commandLine()
                  .getErr()
                  .println("holdfast: waiting to become the leader of '" + name + "'");
            }
          });
      return await(candidacy, command);
    } finally {
      hook.close();
    }
  }

  /**
   * Waits for the command's status. Retrying cannot help a user who has never been able to lead.
   */
  private int await(Candidacy candidacy, LeaderProcess command) throws InterruptedException {
    int reported = 0;
    while (!command.status().isDone()) {
      if (candidacy.state() instanceof CandidacyState.Hindered hindered) {
        if (hindered.error() instanceof UnauthorisedException denied && !command.hasLed()) {
          throw denied;
        }
        if (hindered.failures() != reported && Integer.bitCount(hindered.failures()) <= 1) {
          reported = hindered.failures();
          spec.commandLine()
              .getErr()
              .println("holdfast: the campaign failed; retrying: " + hindered.error().getMessage());
        }
      }
      try {
        command.status().get(POLL_MILLIS, TimeUnit.MILLISECONDS);
      } catch (TimeoutException | ExecutionException expected) {
        // A failure is thrown below.
      }
    }
    return Waiting.on(command.status());
  }
}

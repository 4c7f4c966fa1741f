package io.holdfast.cli;

import io.holdfast.cli.admin.BackupCommand;
import io.holdfast.cli.admin.QuotaCommand;
import io.holdfast.cli.admin.RecoverCommand;
import io.holdfast.cli.admin.RestoreCommand;
import io.holdfast.cli.agent.AgentCommand;
import io.holdfast.cli.bench.BenchCommand;
import io.holdfast.cli.cluster.ClusterCommand;
import io.holdfast.cli.demo.DemoCommand;
import io.holdfast.cli.demo.SchedulerCommand;
import io.holdfast.cli.demo.WorkerCommand;
import io.holdfast.cli.doctor.DoctorCommand;
import io.holdfast.cli.elect.ElectCommand;
import io.holdfast.cli.job.JobCommand;
import io.holdfast.cli.kv.KvCommand;
import io.holdfast.cli.lease.LeaseCommand;
import io.holdfast.cli.lock.LockCommand;
import io.holdfast.cli.partition.PartitionCommand;
import io.holdfast.cli.server.HashCommand;
import io.holdfast.cli.server.ServerCommand;
import io.holdfast.cli.settings.ConfigCommand;
import io.holdfast.cli.status.StatusCommand;
import io.holdfast.cli.support.CommandGroup;
import io.holdfast.cli.support.CommandSeparator;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.cli.support.GuardedOutput;
import io.holdfast.cli.support.HelpCommand;
import io.holdfast.cli.support.IntegerConverters;
import io.holdfast.cli.support.Json;
import io.holdfast.cli.support.OptionHelp;
import io.holdfast.cli.support.TerminalText;
import io.holdfast.cli.support.UserLocale;
import io.holdfast.kv.NotFoundException;
import io.holdfast.raft.internal.storage.PlainReason;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/**
 * The entry point of {@code holdfast}. Runs a subcommand and reports any failure as one line and an
 * exit code.
 */
@Command(
    name = "holdfast",
    versionProvider = VersionText.class,
    description = "Distributed locks, leader election and live configuration.",
    subcommands = {
      ServerCommand.class,
      StatusCommand.class,
      KvCommand.class,
      LockCommand.class,
      ConfigCommand.class,
      ElectCommand.class,
      PartitionCommand.class,
      JobCommand.class,
      LeaseCommand.class,
      AgentCommand.class,
      ClusterCommand.class,
      BackupCommand.class,
      RestoreCommand.class,
      RecoverCommand.class,
      QuotaCommand.class,
      HashCommand.class,
      DoctorCommand.class,
      DemoCommand.class,
      BenchCommand.class,
      WorkerCommand.class,
      SchedulerCommand.class,
      WarmUpCommand.class,
      VersionCommand.class,
      HelpCommand.class,
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:success",
      "1:refused: not found, exists, wrong revision, lock not acquired",
      "2:invalid command line or argument",
      "3:server unreachable, or no leader elected in time",
      "4:unauthorised",
      "5:the lock was lost while the command ran",
      "6:indeterminate: the operation may or may not have been applied",
      "7:local failure: port in use, data directory locked or damaged, disk full",
    },
    footer = {
      "%nMost commands accept --json, which prints one JSON object per line. Errors go to"
          + " standard error in the same format.",
      "Duration format: 250ms, 5s, 2m, 1h, 7d. Size format: 500, 64k, 256m, 1g.",
      "%n'holdfast help COMMAND' shows every option, as in 'holdfast help kv put'."
    })
public final class Holdfast extends CommandGroup {
  @CommandLine.Mixin CommandTree.GlobalOptions global;

  private Holdfast() {}

  /** Runs the command and exits with its exit code. */
  public static void main(String[] args) {
    Startup.prepare(args);
    UserLocale.undecodable(args).ifPresent(problem -> refuse(args, problem));
    StandardOutput output = StandardOutput.install();
    CommandLine line = commandLine(args);
    line.setExecutionStrategy(new GuardingStrategy(line.getExecutionStrategy()));
    int code = line.execute(args);
    System.out.flush();
    GuardedOutput.drain();
    System.exit(code == ExitCode.DONE ? written(output) : code);
  }

  /** A garbled word would be another lock, key or file. */
  private static void refuse(String[] args, String problem) {
    System.err.println(
        List.of(args).contains("--json")
            ? Json.error(problem, ExitCode.USAGE)
            : "holdfast: " + problem);
    System.exit(ExitCode.USAGE);
  }

  private static int written(StandardOutput output) {
    Optional<String> error = output.failure();
    error.ifPresent(
        what -> System.err.println("holdfast: " + what + "; the operation itself succeeded"));
    return error.isPresent() ? ExitCode.LOCAL_FAULT : ExitCode.DONE;
  }

  /** Runs the command line {@code args} and returns its exit code. */
  static int run(String... args) {
    return commandLine(args).execute(args);
  }

  private static CommandLine commandLine(String[] args) {
    var line = CommandTree.of(args);
    var global = (CommandTree.GlobalOptions) Objects.requireNonNull(line.getMixins().get("global"));
    useStandardStreams(line);
    line.setUsageHelpAutoWidth(true);
    IntegerConverters.registerAt(line);
    VersionText.install(line);
    OptionHelp.install(line);
    line.setParameterExceptionHandler(new UsageErrors());
    line.setStopAtPositional(false);
    line.setExpandAtFiles(false);
    line.setExecutionExceptionHandler(new FailureHandler(global));
    return line;
  }

  private static void useStandardStreams(CommandLine line) {
    line.setOut(new PrintWriter(System.out, true, StandardCharsets.UTF_8));
    line.setErr(new PrintWriter(System.err, true, StandardCharsets.UTF_8));
  }

  private static int report(Exception failure, CommandLine command, boolean stackTrace) {
    if (failure instanceof InterruptedException) {
      command.getErr().println("holdfast: interrupted");
      return 130;
    }
    int code = ExitCode.of(failure);
    String text = MissingRight.explain(text(failure), command.getCommandSpec().qualifiedName());
    if (stackTrace) {
      failure.printStackTrace(command.getErr());
    } else if (command.getParseResult().hasMatchedOption("--json")) {
      command.getErr().println(Json.error(text, code));
    } else {
      // The message may quote stored keys, values or labels.
      command.getErr().println("holdfast: " + TerminalText.lines(text));
    }
    return code;
  }

  private static String missingBucket(String bucket) {
    return "bucket '"
        + bucket
        + "' does not exist: create it with 'holdfast kv add "
        + bucket
        + " --history 20', which keeps 20 values per key";
  }

  private static String text(Exception failure) {
    if (failure instanceof FileSystemException file && file.getFile() != null) {
      return file.getFile() + ": " + PlainReason.of(file);
    }
    if (failure instanceof NotFoundException missing && !missing.bucket().isEmpty()) {
      return missingBucket(missing.bucket());
    }
    return failure.getMessage() == null
        ? "unexpected error: " + failure + "; rerun with --stacktrace for details"
        : failure.getMessage();
  }

  /** Guards the output of commands on which others depend. The rest wait for their reader. */
  private record GuardingStrategy(CommandLine.IExecutionStrategy next)
      implements CommandLine.IExecutionStrategy {
    @Override
    public int execute(CommandLine.ParseResult parsed) {
      var command = parsed.subcommand();
      if (command != null && List.of("lock", "elect").contains(command.commandSpec().name())) {
        CommandSeparator.checkNothingIsLost(command);
      }
      if (command != null
          && !command.hasSubcommand()
          && !command.isUsageHelpRequested()
          && List.of("lock", "elect", "server", "agent").contains(command.commandSpec().name())) {
        GuardedOutput.install();
        useStandardStreams(parsed.commandSpec().commandLine());
      }
      return next.execute(parsed);
    }
  }

  /** Not a lambda; see {@link Startup}. */
  private record FailureHandler(CommandTree.GlobalOptions global)
      implements CommandLine.IExecutionExceptionHandler {
    @Override
    public int handleExecutionException(
        Exception failure, CommandLine command, CommandLine.ParseResult parsed) {
      return report(failure, command, global.stackTrace);
    }
  }
}

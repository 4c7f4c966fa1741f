package io.holdfast.cli.lock;

import io.holdfast.cli.held.ChildProcess;
import io.holdfast.cli.held.LeaseOption;
import io.holdfast.cli.held.ShutdownHook;
import io.holdfast.cli.held.StartGate;
import io.holdfast.cli.support.ClientOptions;
import io.holdfast.cli.support.CommandSeparator;
import io.holdfast.cli.support.DurationConverter;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.cli.support.HelpCommand;
import io.holdfast.cli.support.Limits;
import io.holdfast.cli.support.TerminalText;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.locks.HoldState;
import io.holdfast.locks.LeaseStatus;
import io.holdfast.locks.Locks;
import io.holdfast.locks.LossReason;
import io.holdfast.locks.Mutex;
import io.holdfast.locks.MutexHandle;
import io.holdfast.locks.ReleaseOutcome;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Runs a command while holding a lock, and groups the lock subcommands. */
@Command(
    name = "lock",
    customSynopsis = {
      "holdfast lock [OPTIONS] NAME -- COMMAND...",
      "       holdfast lock ls|why|evict ..."
    },
    description = "Run a command while holding a distributed mutex.",
    subcommands = {LsCommand.class, WhyCommand.class, EvictCommand.class, HelpCommand.class},
    footer = {
      "%nHOLDFAST_FENCING_TOKEN holds the fencing token; later tokens sort after it. If"
          + " the lock is lost or holdfast is killed, the command is stopped (SIGTERM, then SIGKILL). After an"
          + " eviction, the deletion of its key or a pause, it can overlap the next holder,"
          + " and so can a background process that outlives it. The protected resource must therefore reject stale tokens.",
      "%nIf the lock has the name of a subcommand, put it after '--': holdfast lock -- ls"
          + " ./work.sh",
      "%nExit status: that of COMMAND, or 128+n if signal n terminated it; 1 lock not"
          + " acquired, 3 server unreachable, 5 lock lost while COMMAND ran, 6 outcome unknown.",
      "%nExample: holdfast lock deploy -- ./deploy.sh production"
    })
public final class LockCommand implements Callable<Integer> {
  private static final Duration MAX_WAIT = Duration.ofDays(365);
  private static final Duration MAX_AT_LEAST = Duration.ofDays(365);
  private static final int MAX_STATUS = 255;

  /** Longer than an uncontended acquire, so the waiting message appears only under contention. */
  private static final Duration SILENT_WAIT = Duration.ofSeconds(1);

  @Spec private CommandSpec spec;
  @Mixin private ClientOptions client;
  @Mixin private LeaseOption lease = new LeaseOption();

  @Option(
      names = "--wait",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      defaultValue = "1h",
      description = "How long to wait for the lock, at most 365d (default: ${DEFAULT-VALUE}).")
  private Duration wait = Duration.ofHours(1);

  @Option(names = "--try", description = "Fail immediately if the lock is not free.")
  private boolean noWait;

  @Option(
      names = "--at-least",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description =
          "Keep the lock for this long, at most 365d, even if COMMAND ends sooner. With --try, a"
              + " cron job then runs on only one host. Not available on a NATS server.")
  private @Nullable Duration atLeast;

  @Option(
      names = "--conflict-exit-code",
      paramLabel = "N",
      defaultValue = "1",
      description =
          "Exit status if the lock is not acquired, 0 to 255, to distinguish it from the"
              + " command's status (default: ${DEFAULT-VALUE}).")
  private int conflictExitCode = ExitCode.REFUSED;

  @Option(
      names = "--lost-exit-code",
      paramLabel = "N",
      defaultValue = "" + ExitCode.LOST,
      description =
          "Exit status when the lock is lost while the command runs, 1 to 255 (default:"
              + " ${DEFAULT-VALUE}).")
  private int lostExitCode = ExitCode.LOST;

  @Parameters(
      arity = "0..*",
      paramLabel = "NAME -- COMMAND",
      description =
          "Name of the lock (any text; up to 440 ASCII letters and digits), then '--' and"
              + " the command to run.")
  private List<String> words = List.of();

  @Override
  public Integer call() throws Exception {
    check();
    try (var scheduler = ThreadScheduler.create("holdfast-lock");
        var store = client.connect(scheduler);
        var locks = Locks.on(store, lease.options(scheduler, client.defaultBucket(Locks.BUCKET)))) {
      var child = new StartGate<ChildProcess>();
      var hook = ShutdownHook.register(child, lease.stopTimeout(), locks::close);
      try {
        Optional<MutexHandle> held = acquire(locks);
        return held.isPresent() ? runHolding(held.get(), child) : notFree(locks);
      } finally {
        hook.close();
      }
    }
  }

  private void check() {
    if (words.size() < 2) {
      throw new CommandLine.ParameterException(
          spec.commandLine(),
          "lock needs the name of a lock and, after '--', a command to run while holding it");
    }
    if (noWait && spec.commandLine().getParseResult().hasMatchedOption("--wait")) {
      throw new InvalidArgumentException("--try and --wait cannot be used together: choose one");
    }
    Limits.check("--wait", wait, Duration.ofMillis(1), MAX_WAIT);
    if (atLeast != null) {
      Limits.check("--at-least", atLeast, Duration.ofMillis(1), MAX_AT_LEAST);
    }
    lease.check();
    Limits.check("--conflict-exit-code", conflictExitCode, 0, MAX_STATUS);
    Limits.check("--lost-exit-code", lostExitCode, 1, MAX_STATUS);
    Limits.checkNamed("NAME", name(), "the lock, such as deploy");
    CommandSeparator.check(spec.commandLine(), words);
  }

  private String name() {
    return words.get(0);
  }

  private Optional<MutexHandle> acquire(Locks locks) throws InterruptedException {
    Mutex mutex = atLeast == null ? locks.mutex(name()) : locks.mutex(name()).atLeast(atLeast);
    if (noWait) {
      return mutex.tryAcquire();
    }
    CompletableFuture<Optional<MutexHandle>> attempt = mutex.tryAcquireAsync(wait);
    try {
      if (!endsWithin(SILENT_WAIT, attempt)) {
        String holder = holder(locks);
        if (!attempt.isDone()) {
          err().println("holdfast: waiting for lock '" + name() + "'" + holder);
        }
      }
      return Waiting.on(attempt);
    } catch (InterruptedException e) {
      attempt.cancel(false);
      throw e;
    }
  }

  private static boolean endsWithin(Duration time, CompletableFuture<?> attempt)
      throws InterruptedException {
    try {
      attempt.get(time.toMillis(), TimeUnit.MILLISECONDS);
      return true;
    } catch (TimeoutException waiting) {
      return false;
    } catch (ExecutionException failed) {
      return true;
    }
  }

  private int notFree(Locks locks) throws InterruptedException {
    err()
        .println(
            "holdfast: lock '"
                + name()
                + "' is not free"
                + (noWait ? "" : " after " + DurationText.of(wait))
                + holder(locks));
    return conflictExitCode;
  }

  /** Describes the current holder. Returns an empty string if there is none or the lookup fails. */
  private String holder(Locks locks) throws InterruptedException {
    try {
      return locks
          .holder(name())
          .filter(now ->
              now.lease().isEmpty() || !now.lease().equals(locks.lease().map(LeaseStatus::lease)))
          .map(now -> ": " + TerminalText.line(HolderFormat.text(now)))
          .orElse("");
    } catch (HoldfastException unanswered) {
      return "";
    }
  }

  private int runHolding(MutexHandle held, StartGate<ChildProcess> gate)
      throws InterruptedException {
    Duration grace = lease.grace();
    Optional<ChildProcess> started =
        gate.start(() ->
            ChildProcess.start(
                words.subList(1, words.size()), "HOLDFAST_LOCK", name(), held.token(), grace));
    if (started.isEmpty()) {
      return ExitCode.REFUSED; // A signal arrived first and is terminating this process.
    }
    ChildProcess child = started.get();
    held.onLost(reason -> child.terminate(grace));
    int status = ShutdownHook.waitFor(child, gate, lease.stopTimeout());
    // The release also reveals a loss that happened while this process was paused.
    ReleaseOutcome outcome = held.release();
    // The shutdown hook closes the client only after the command has ended.
    if (outcome != ReleaseOutcome.LOST
        || (held.state() instanceof HoldState.Lost lost
            && lost.reason() instanceof LossReason.Closed)) {
      return status;
    }
    child.terminate(grace);
    err().println("holdfast: lock '" + name() + "' was lost while the command ran: " + why(held));
    return lostExitCode;
  }

  private static String why(MutexHandle held) {
    return held.state() instanceof HoldState.Lost lost
        ? lost.reason().describe()
        : "another process may have held it meanwhile";
  }

  private PrintWriter err() {
    return spec.commandLine().getErr();
  }
}

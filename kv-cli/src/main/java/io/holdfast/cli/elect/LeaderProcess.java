package io.holdfast.cli.elect;

import io.holdfast.cli.held.ChildProcess;
import io.holdfast.cli.held.LeaseOption;
import io.holdfast.cli.held.ShutdownHook;
import io.holdfast.cli.held.StartGate;
import io.holdfast.election.LeaderTask;
import io.holdfast.election.Leadership;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Runs a child process in each leadership term, until it exits on its own. Thread-safe. */
final class LeaderProcess implements LeaderTask {
  private final List<String> command;
  private final LeaseOption lease;
  private final StartGate<ChildProcess> gate;
  private final CompletableFuture<Integer> status = new CompletableFuture<>();
  private volatile boolean led;

  /**
   * Creates the task.
   *
   * @param lease sets how long the process may take to exit, before SIGKILL
   * @param gate prevents further starts once closed
   */
  LeaderProcess(List<String> command, LeaseOption lease, StartGate<ChildProcess> gate) {
    this.command = List.copyOf(command);
    this.lease = lease;
    this.gate = gate;
  }

  /**
   * Returns a future with the status once the command exits on its own. It fails if the command
   * cannot start.
   */
  CompletableFuture<Integer> status() {
    return status;
  }

  boolean hasLed() {
    return led;
  }

  @Override
  public void run(Leadership term) throws InterruptedException {
    led = true;
    Optional<ChildProcess> started;
    try {
      started =
          gate.start(() ->
              ChildProcess.start(
                  command, "HOLDFAST_ELECTION", term.election(), term.epoch(), lease.grace()));
    } catch (RuntimeException e) {
      status.completeExceptionally(e);
      return;
    }
    if (started.isPresent()) {
      waitFor(started.get());
    }
  }

  private void waitFor(ChildProcess child) throws InterruptedException {
    try {
      status.complete(ShutdownHook.waitFor(child, gate, lease.stopTimeout()));
    } catch (InterruptedException revoked) {
      child.terminate(lease.grace());
      throw revoked;
    }
  }
}

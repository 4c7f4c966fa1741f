package io.holdfast.cli.elect;

import io.holdfast.cli.held.InspectCommand;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.cli.support.Fields;
import io.holdfast.cli.support.Json;
import io.holdfast.cli.support.Limits;
import io.holdfast.election.Elections;
import io.holdfast.locks.HolderObserver;
import io.holdfast.locks.LockStatus;
import io.holdfast.locks.Locks;
import java.util.concurrent.CountDownLatch;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Prints the current leader and every change of leader. */
@Command(
    name = "observe",
    description = "Print the current leader and every change, until interrupted.")
final class ObserveCommand extends InspectCommand {
  @Parameters(index = "0", paramLabel = "NAME", description = "Name of the election.")
  private String name;

  @Option(names = "--count", paramLabel = "N", description = "Stop after this many lines.")
  private long count = Long.MAX_VALUE;

  ObserveCommand() {
    super(Elections.BUCKET);
  }

  @Override
  protected int with(Locks locks) throws InterruptedException {
    Limits.check("--count", count, 1);
    var _ = locks.holder(name); // An observation would retry a denied read forever.
    var done = new CountDownLatch(1);
    var observation = locks.observe(name, new Printing(done));
    done.await();
    observation.close();
    return ExitCode.DONE;
  }

  /** Prints each change. Callbacks never overlap, so the counter needs no synchronization. */
  private final class Printing implements HolderObserver {
    private final CountDownLatch done;
    private long printed;

    Printing(CountDownLatch done) {
      this.done = done;
    }

    @Override
    public void onHolder(LockStatus.Holder leader) {
      var fields = Fields.of("election", name);
      LeaderFormat.put(fields, leader);
      print(json() ? Json.line(fields) : LeaderFormat.text(leader));
    }

    @Override
    public void onFree() {
      var fields = Fields.of("election", name);
      print(json() ? Json.line(fields) : "no leader");
    }

    private void print(String line) {
      if (printed < count) {
        out().println(line);
        printed++;
      }
      // checkError() flushes and detects a closed pipe.
      if (out().checkError() || printed >= count) {
        done.countDown();
      }
    }
  }
}

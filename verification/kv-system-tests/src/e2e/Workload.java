import io.holdfast.config.ConfigView;
import io.holdfast.locks.Locks;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.schedule.Job;
import io.holdfast.schedule.Jobs;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.concurrent.Executors;
import java.util.concurrent.Phaser;

/** An application for problems.deep.js. It takes one command per line of standard input. */
final class Workload {
  private static final Duration TIMEOUT = Duration.ofMinutes(10);

  public static void main(String[] args) throws Exception {
    var store = RemoteStore.connect(RemoteOptions.to(args[0]).build());
    for (String name : List.of("web-1", "web-2")) {
      ConfigView.on(store, "settings", options -> options.instance(name, Map.of("zone", "eu")))
          .value("limits.parallel", 1);
    }
    var threads = Executors.newCachedThreadPool();
    Jobs jobs = null;
    for (var in = new Scanner(System.in); in.hasNextLine(); ) {
      switch (in.nextLine()) {
        case "start jobs" -> {
          jobs = Jobs.on(store, options -> options.bucket("jobs-orders").owner("orders"));
          jobs.start(
              Job.every(
                      "send-reminders",
                      Duration.ofSeconds(2),
                      run -> {
                        if (run.number() == 1) {
                          throw new IllegalStateException("the mail server is busy");
                        }
                      })
                  .keeping(100));
        }
        case "stop jobs" -> jobs.drain(TIMEOUT);
        case "deadlock" -> {
          var bothHold = new Phaser(2);
          for (var order : List.of("billing ledger stock", "warehouse stock ledger")) {
            String[] words = order.split(" ");
            var locks = Locks.on(store, options -> options.owner(words[0]));
            threads.submit(
                () -> {
                  try (var first = locks.mutex(words[1]).acquire(TIMEOUT)) {
                    bothHold.arriveAndAwaitAdvance();
                    return locks.mutex(words[2]).acquire(TIMEOUT).release();
                  }
                });
          }
        }
        default -> throw new IllegalArgumentException("unknown command");
      }
    }
    System.exit(0);
  }
}

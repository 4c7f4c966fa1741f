package io.holdfast.samples;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.node.HoldfastNode;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every sample runs with no set-up, ends by itself with 0, and prints what it shows. */
@Tag("extended")
class RunSamplesIT {
  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({
    "Connect, on Holdfast server at",
    "Mutex, written under the mutex: [paid]",
    "Leader, worked while leading",
    "Collector, 'reminder collected by host-2:8080'",
    "LeaderComponent, 'leads, stops: Resigned'",
    "HoldTimes, 'copied under one lock: [accounts, invoices, payments]'",
    "SharedLocks, '6 exports, at most '",
    "Invoice, '6 of 6 invoices collected, each once'",
    "Schedule, '6 readings, one at a time'",
    "Membership, 'host-2:8080 left: 1 alive'",
    "Partitions, 'd joins: 16 tenants have a new owner'",
    "Config, the last good value stays: 16 threads",
    "Settings, 'without a server: mail goes to smtp.example.com, view state RESTORED'",
    "Rollout, 'promoted: seen by web-2, too'",
    "Meters, '0 settings; active: 2 locks, 1 leaderships'",
    "Fencing, 'final balance: 15, deposits were 10 + 5: nothing is lost'",
    "FencedResources, refuses fencing token",
    "Readme, 'written: [paid]'",
    "KeyValue, orders.42 is paid",
    "Transfer, 'savings: 70'",
  })
  void shouldRunEachSampleStandalone(String sample, String shown) throws Exception {
    String printed = SampleProcess.output(directory, sample);

    assertTrue(printed.contains(shown), printed);
    assertFalse(printed.contains("INFO"), () -> "a log between what the sample shows:\n" + printed);
  }

  @ParameterizedTest
  @CsvSource({
    "Connect, is held",
    "Invoice, 6 of 6",
    "Schedule, '6 readings, one at a time'",
    "Config, 16 threads",
    "Settings, settings are valid again"
  })
  @Tag("soak")
  void shouldRunEachSampleTwiceAgainstAGivenServer(String sample, String shown) throws Exception {
    try (var node = HoldfastNode.builder().memory().listen(0).start()) {
      for (int run = 0; run < 2; run++) {
        String printed = SampleProcess.output(directory, sample, "--url", node.url().orElseThrow());
        assertTrue(printed.contains(shown), printed);
      }
      assertFalse(node.store().buckets().isEmpty(), "it used another server than it was given");
    }
  }
}

package io.holdfast.recipes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.election.Elections;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.locks.Leases;
import io.holdfast.node.HoldfastNode;
import io.holdfast.testkit.Eventually;
import io.holdfast.testkit.internal.ChildJvm;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client process whose heap is really full for a while. */
@Tag("soak")
@Tag("G29")
@Tag("G31")
@Timeout(300)
class ClientFullHeapIT {
  /** Allows for a reply that an error has swallowed. Recovery usually takes seconds. */
  private static final Duration LONG = Duration.ofSeconds(100);

  @Test
  void shouldStopADeposedLeadersWorkAndRecoverAfterRunningOutOfMemory() throws Exception {
    try (var node = HoldfastNode.builder().memory().listen(0).start();
        var elections = Elections.on(node.store());
        var leases = Leases.on(node.store())) {
      var settings = node.store().createBucket(BucketConfig.of("settings"));
      settings.put("limit", "1");
      var boss = elections.election("boss");
      Process service = start(node.url().orElseThrow());
      try {
        Eventually.until(LONG, "the first leader", () -> boss.leader().isPresent());
        var successor = boss.campaign(Bytes.EMPTY, LONG).orElseThrow();
        settings.put("limit", "2");

        awaitState(service, "working false, Campaigning, limit 2, CURRENT, job ran true");
        Eventually.until(LONG, "the member", () -> leases.group("web").members().size() == 1);
        successor.resign();
        awaitState(service, "working true, Leading, limit 2, CURRENT, job ran true");
      } finally {
        service.destroyForcibly().waitFor();
      }
    }
  }

  private static Process start(String url) throws IOException {
    return ChildJvm.small("-Xmx48m")
        .process(FullHeapService.class, url)
        .redirectError(ProcessBuilder.Redirect.DISCARD)
        .start();
  }

  private static void awaitState(Process service, String expected) throws Exception {
    long began = System.nanoTime();
    String state = state(service);
    while (!state.equals(expected) && System.nanoTime() - began < LONG.toNanos()) {
      Eventually.pass(Duration.ofMillis(100));
      state = state(service);
    }
    assertEquals(expected, state);
  }

  private static String state(Process service) throws IOException {
    service.getOutputStream().write('?');
    service.getOutputStream().flush();
    return String.valueOf(service.inputReader(StandardCharsets.UTF_8).readLine());
  }
}

package io.holdfast.nats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.election.Elections;
import io.holdfast.kv.Bytes;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.simulation.support.NatsServerProcess;
import io.holdfast.testkit.Eventually;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests an election on {@code nats-server}, if it is installed. */
@Timeout(60)
@Tag("extended")
class NatsServerElectionTest {
  private static final Duration LONG = Duration.ofSeconds(30);

  @Test
  void shouldElectCandidatesInTurnAndReportTheLeader(@TempDir Path directory) throws Exception {
    try (var server = NatsServerProcess.startOrSkip(directory);
        var store = RemoteStore.connect(RemoteOptions.to(server.url()).build());
        var ours = Elections.on(store);
        var theirs = Elections.on(store)) {
      BlockingQueue<Bytes> seen = new LinkedBlockingQueue<>();
      var first = ours.election("post").campaign(Bytes.utf8("alice"));
      var second = theirs.election("post").campaignAsync(Bytes.utf8("bob"));
      var observing = theirs.election("post").observe(leader -> seen.add(leader.value()));
      assertEquals(Bytes.utf8("alice"), seen.poll(30, TimeUnit.SECONDS));

      first.proclaim(Bytes.utf8("alice again"));
      assertEquals(Bytes.utf8("alice again"), seen.poll(30, TimeUnit.SECONDS));
      first.resign();

      var next = Eventually.within(LONG, second);
      assertFalse(first.isLeader());
      assertTrue(next.epoch().isAfter(first.epoch()));
      assertEquals(Bytes.utf8("bob"), seen.poll(30, TimeUnit.SECONDS));
      observing.close();
    }
  }

  @Test
  void shouldElectInAnAccountThatRequiresASizeLimit(@TempDir Path directory) throws Exception {
    Path file =
        Files.writeString(
            directory.resolve("nats.conf"),
"""
jetstream { store_dir: "%s" }
accounts { A { jetstream { max_bytes_required: true }, users: [{user: a, password: p}] } }
"""
                .formatted(directory.resolve("data")));
    try (var server = NatsServerProcess.startByFileOrSkip(file);
        var store = RemoteStore.connect(RemoteOptions.to(server.url()).user("a", "p").build());
        var elections = Elections.on(store)) {
      assertTrue(elections.election("post").campaign(Bytes.utf8("alice")).isLeader());
      assertEquals(64L << 20, store.bucket("elections").status().config().maxBytes());
    }
  }
}

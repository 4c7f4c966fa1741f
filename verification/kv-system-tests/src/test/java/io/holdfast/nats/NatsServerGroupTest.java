package io.holdfast.nats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.locks.Group;
import io.holdfast.locks.Leases;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.simulation.support.NatsServerProcess;
import io.holdfast.testkit.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(90)
@Tag("extended")
class NatsServerGroupTest {
  private static final Duration TTL = Duration.ofSeconds(4);
  private static final Duration LONG = Duration.ofSeconds(30);

  @Test
  void shouldSupportGroupMembershipButRejectLeaseGrantsOnPlainNats(@TempDir Path directory)
      throws Exception {
    try (var server = NatsServerProcess.startOrSkip(directory);
        var store = RemoteStore.connect(RemoteOptions.to(server.url()).build());
        var leases = Leases.on(store, options -> options.owner("alice").leaseTtl(TTL))) {
      var refusal = assertThrows(InvalidArgumentException.class, () -> leases.grant(TTL));
      assertTrue(refusal.getMessage().contains("use a Holdfast store"), refusal.getMessage());

      Group group = leases.group("web");
      var events = new CopyOnWriteArrayList<String>();
      group.observe(new Recorder(events));
      var staying = group.join(Bytes.utf8("a"));
      Eventually.until(LONG, "the first join", () -> events.contains("+a"));

      var crashing = RemoteStore.connect(RemoteOptions.to(server.url()).build());
      try (var other = Leases.on(crashing, options -> options.leaseTtl(TTL))) {
        other.group("web").join(Bytes.utf8("b"));
        Eventually.until(LONG, "the second join", () -> events.contains("+b"));
        crashing.close();
        Eventually.until(LONG, "an expiry", () -> events.contains("-b"));
      }
      assertEquals(List.of("+a", "+b", "-b"), events);

      var bucket = store.bucket(Leases.BUCKET);
      bucket.delete("member.web." + staying.member().id());
      Eventually.until(LONG, "a rejoin", () -> group.members().equals(List.of(staying.member())));
      staying.close();
      assertEquals(List.of(), group.members());
    }
  }

  private record Recorder(List<String> events) implements Group.Observer {
    @Override
    public void onJoin(Group.Member member) {
      events.add("+" + member.value().utf8());
    }

    @Override
    public void onLeave(Group.Member member) {
      events.add("-" + member.value().utf8());
    }
  }
}

package io.holdfast.net.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.WatchOptions;
import io.holdfast.net.remote.internal.connection.ReconnectingTransport;
import io.holdfast.net.remote.internal.connection.Transport;
import io.holdfast.testkit.Eventually;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests which watches wait after a reconnect while the servers are slow. */
@Timeout(60)
@Tag("G33")
@Tag("extended")
class DeferredWatchTest {
  private final RemoteFixture served = new RemoteFixture();
  private final RecordedWatch setting = new RecordedWatch();
  private final RecordedWatch ticket = new RecordedWatch();
  private final List<Transport.Listener> listeners = new CopyOnWriteArrayList<>();
  private final List<String> subjects = new CopyOnWriteArrayList<>();
  private volatile boolean slow = true;
  private KeyValueStore store;
  private Bucket local;

  @BeforeEach
  void watchAndReconnect() throws InterruptedException {
    local = served.local().createBucket(BucketConfig.of("B"));
    RemoteOptions options = RemoteOptions.to(served.url()).build();
    store =
        RemoteStore.over(
            slowTransport(ReconnectingTransport.connect(options.connectionSettings())), options);
    var unusedSetting = store.bucket("B").watch(WatchOptions.key("setting"), setting);
    var unusedTicket = store.bucket("B").watch(WatchOptions.matching("queue.>"), ticket);
    assertEquals("synced 0", setting.next());
    assertEquals("synced 0", ticket.next());
    subjects.clear();
    listeners.forEach(Transport.Listener::reconnected);
  }

  private Transport slowTransport(Transport real) {
    return new ForwardingTransport(real) {
      @Override
      public boolean isSlow() {
        return slow;
      }

      @Override
      public void addListener(Listener listener) {
        listeners.add(listener);
      }

      @Override
      public CompletionStage<Incoming> request(Outgoing message) {
        subjects.add(message.subject());
        return super.request(message);
      }

      @Override
      public void publish(String subject) {
        subjects.add(subject);
        super.publish(subject);
      }
    };
  }

  @AfterEach
  void close() {
    store.close();
    served.close();
  }

  private long count(String verb) {
    return subjects.stream().filter(subject -> subject.contains(verb)).count();
  }

  @Test
  void shouldResumeOnlyTheWatchesOfLocksUntilAnswersArePrompt() throws Exception {
    Eventually.until(Duration.ofSeconds(20), "a new consumer", () -> count("CONSUMER.CREATE") > 0);
    local.put("setting", "1");
    local.put("queue.a", "2");

    assertEquals("PUT queue.a@2=2", ticket.next());
    assertEquals(List.of(), setting.rest());
    assertEquals(1, count("CONSUMER.CREATE"));
    assertEquals(0, count("CONSUMER.DELETE"));

    slow = false;
    assertEquals("PUT setting@1=1", setting.next());
  }

  @Test
  void shouldResumeAWatchForEvictionsBeforeThatOfASetting() throws Exception {
    var notices = new RecordedWatch();
    var unused = store.bucket("B").watch(WatchOptions.matching("evicted.lease=2Ea.*"), notices);
    assertEquals("synced 0", notices.next());
    Eventually.until(Duration.ofSeconds(20), "two consumers", () -> count("CONSUMER.CREATE") == 2);

    listeners.forEach(Transport.Listener::reconnected);

    Eventually.until(Duration.ofSeconds(20), "two more", () -> count("CONSUMER.CREATE") >= 4);
    local.put("setting", "1");
    local.put("evicted.lease=2Ea.b", "2");
    assertEquals("PUT evicted.lease=2Ea.b@2=2", notices.next());
    assertEquals(List.of(), setting.rest());
  }

  @Test
  void shouldResumeAlthoughTheServersStaySlow() throws Exception {
    Eventually.until(Duration.ofSeconds(20), "new consumers", () -> count("CONSUMER.CREATE") == 2);
    local.put("setting", "1");

    assertEquals("PUT setting@1=1", setting.next());
  }
}

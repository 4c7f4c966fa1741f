package io.holdfast.locks;

import static io.holdfast.locks.LockWorld.LONG;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Readers that wait behind a writer are admitted together. */
@Tag("G30")
class ReaderAdmissionTest {
  private static final Duration ROUND_TRIP = Duration.ofMillis(10);

  private final LockWorld world = new LockWorld(1);
  private final Hold writer =
      world.get(world.peer("writer").locks.readWriteLock("a").writeLock().acquireAsync(LONG));

  @ParameterizedTest
  @CsvSource({"1, 100", "1, 1000", "10, 300", "100, 100"})
  void shouldAdmitAllReadersWithinFourRoundTrips(int clientCount, int readers) {
    var clients = IntStream.range(0, clientCount).mapToObj(this::client).toList();
    var calls = read(clients, readers);

    var _ = writer.releaseAsync();
    world.time.advance(ROUND_TRIP.multipliedBy(4));

    assertEquals(readers, calls.stream().filter(CompletableFuture::isDone).count());
    assertEquals(readers, calls.stream().map(call -> call.join().token()).distinct().count());
  }

  @Test
  void shouldNotAdmitReadersThatQueuedBehindAnotherWriter() {
    var clients = List.of(client(0), client(1));
    var early = read(clients, 10);
    var second = clients.get(0).locks.readWriteLock("a").writeLock().acquireAsync(LONG);
    world.time.advance(Duration.ofSeconds(1));
    var late = read(clients, 10);

    world.get(writer.releaseAsync());
    early.stream().map(world::get).toList().forEach(hold -> world.get(hold.releaseAsync()));
    var writing = world.get(second);

    assertFalse(late.stream().anyMatch(CompletableFuture::isDone));
    world.get(writing.releaseAsync());
    late.forEach(call -> assertTrue(world.get(call).held()));
  }

  @ParameterizedTest
  @EnumSource
  void shouldAdmitEachReaderOnceWhenTheWriteOrItsReplyIsLost(Link.Fault fault) {
    var client = client(0);
    var calls = read(List.of(client), 10);
    client.link.plan(write -> write.operations().size() > 2, fault);

    world.get(writer.releaseAsync());
    calls.stream().map(world::get).toList().forEach(hold -> world.get(hold.releaseAsync()));

    assertEquals(List.of(), world.get(world.bucket().keysAsync("rw.>")).items());
  }

  @Test
  void shouldReleaseTheReadLockWhenAReaderCancelsDuringTheGrant() {
    var client = client(0);
    var calls = read(List.of(client), 10);
    int writes = client.link.writes().size();
    var _ = writer.releaseAsync();
    assertTrue(world.time.runUntil(() -> client.link.writes().size() > writes, LONG));

    calls.remove(5).cancel(false);
    calls.remove(0).cancel(false);
    calls.stream().map(world::get).toList().forEach(hold -> world.get(hold.releaseAsync()));

    assertEquals(List.of(), world.get(world.bucket().keysAsync("rw.>")).items());
  }

  private LockWorld.Peer client(int number) {
    var client = world.peer("client" + number);
    client.link.delay(ROUND_TRIP);
    return client;
  }

  private List<CompletableFuture<Hold>> read(List<LockWorld.Peer> clients, int readers) {
    var calls = new ArrayList<CompletableFuture<Hold>>();
    for (int i = 0; i < readers; i++) {
      var locks = clients.get(i % clients.size()).locks;
      calls.add(locks.readWriteLock("a").readLock().acquireAsync(LONG));
    }
    world.time.advance(Duration.ofSeconds(2));
    return calls;
  }
}

package io.holdfast.locks;

import static io.holdfast.locks.LockWorld.LONG;
import static io.holdfast.locks.LockWorld.TTL;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.AlreadyExistsException;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.UnauthorisedException;
import io.holdfast.kv.UnavailableException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The request that creates a lease fails, loses its reply, or is overtaken by a close. */
class LeaseCreationTest {
  private static final String CREATE = "createAsync";

  private final LockWorld world = new LockWorld(8);
  private final LockWorld.Peer alice = world.peer("alice");
  private final Leases leases = alice.leases(options -> options.bucket("locks"));

  @BeforeEach
  void leaveTimeZero() {
    world.time.advance(ofSeconds(100));
  }

  @Test
  void shouldRetryWhileTheStoreIsUnavailable() {
    alice.link.failNext(CREATE, new UnavailableException("no leader"));
    alice.link.failNext(CREATE, new UnavailableException("no leader"));

    Lease lease = world.get(leases.grantAsync(TTL));

    assertEquals(List.of(lease.ref().key()), world.keys("lease.>"));
  }

  @Test
  void shouldFailAtOnceWhenTheStoreForbidsTheLease() {
    alice.link.failNext(CREATE, new UnauthorisedException("not allowed"));

    assertInstanceOf(UnauthorisedException.class, world.failure(leases.grantAsync(TTL)));
  }

  @Test
  void shouldAdoptALeaseWhoseReplyWasLost() {
    var creations = alice.link.stall(CREATE);
    var granted = leases.grantAsync(TTL);
    world.settle();
    alice.link.unstall(CREATE);

    creations.remove().timeOut().deliver();

    Lease lease = world.get(granted);
    world.get(lease.putAsync("owned", Bytes.EMPTY));
    assertEquals(List.of(lease.ref().key()), world.keys("lease.>"));
  }

  @Test
  void shouldReplaceALeaseThatHasExpiredWhenTheStoreAnswers() {
    var creations = alice.link.stall(CREATE);
    var granted = leases.grantAsync(TTL);
    world.time.advance(TTL);
    alice.link.unstall(CREATE);

    creations.remove().deliver();

    Lease lease = world.get(granted);
    lease.keepAlive();
    world.time.advance(TTL.multipliedBy(2));
    assertFalse(lease.safeFor().isZero());
    assertEquals(List.of(lease.ref().key()), world.keys("lease.>"));
  }

  @Test
  void shouldRepeatAGrantOnlyOnceIfTheStoreStaysSlow() {
    var creations = alice.link.stall(CREATE);
    var granted = leases.grantAsync(TTL);

    for (int attempt = 0; attempt < 2; attempt++) {
      world.time.advance(TTL);
      creations.remove().deliver();
      world.settle();
    }

    assertTrue(granted.isDone());
    assertTrue(creations.isEmpty());
  }

  @Test
  void shouldFailWhenTheLeaseEndsBeforeItsCreationIsConfirmed() {
    alice.link.failNext(CREATE, new AlreadyExistsException("an earlier request created it"));

    assertInstanceOf(UnavailableException.class, world.failure(leases.grantAsync(TTL)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldDeleteALeaseThatIsCreatedWhileTheClientCloses(boolean replyLost) {
    var creations = alice.link.stall(CREATE);
    var reads = alice.link.stall("getAsync");
    var granted = leases.grantAsync(TTL);
    world.settle();
    var closed = leases.closeAsync();
    world.settle();
    assertTrue(granted.isCompletedExceptionally());

    (replyLost ? creations.remove().timeOut() : creations.remove()).deliver();
    world.settle();
    reads.forEach(Link.Request::deliver);
    world.settle();

    assertTrue(closed.isDone());
    assertEquals(List.of(), world.keys("lease.>"));
  }

  @Test
  void shouldNotTakeAnotherClientsPlainLockForItsOwn() {
    var bob = world.peer("bob");
    alice.link.plain();
    bob.link.plain();
    var creations = alice.link.stall(CREATE);
    var asked = alice.queue("a");
    var held = bob.acquire("a");
    alice.link.unstall(CREATE);

    creations.remove().timeOut();
    world.time.advance(TTL);
    assertFalse(asked.isDone());

    world.get(held.releaseAsync());
    assertTrue(world.get(asked).token().isAfter(held.token()));
  }

  @Test
  void shouldRejectAMultiLockOnceTheStoreTurnsOutToBePlain() {
    var creations = alice.link.stall(CREATE);
    var asked = alice.locks.multiLock("a", "b").acquireAsync(LONG);
    world.settle();
    alice.link.plain();
    alice.link.unstall(CREATE);

    creations.remove().timeOut();

    assertInstanceOf(InvalidArgumentException.class, world.failure(asked));
    assertEquals(List.of(), world.keys("lock.>"));
  }
}

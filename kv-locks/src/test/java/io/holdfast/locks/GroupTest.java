package io.holdfast.locks;

import static io.holdfast.locks.LockWorld.TTL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.LimitExceededException;
import io.holdfast.kv.UnavailableException;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class GroupTest {
  private final LockWorld world = new LockWorld(11);
  private final LockWorld.Peer alice = world.peer("alice");
  private final LockWorld.Peer bob = world.peer("bob");
  private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
  private final Leases leases = alice.leases(options -> options.owner("alice é").meters(meters));
  private final Group group = leases.group("web.eu");
  private final Group observed = bob.leases(options -> options).group("web.eu");
  private final List<String> events = new ArrayList<>();

  /** Records a join as {@code +value} and a leave as {@code -value}. */
  record Recorder(List<String> events) implements Group.Observer {
    @Override
    public void onJoin(Group.Member member) {
      events.add("+" + member.value().utf8());
    }

    @Override
    public void onLeave(Group.Member member) {
      events.add("-" + member.value().utf8());
    }
  }

  private Group.Membership join(String value) {
    var membership = world.get(group.joinAsync(Bytes.utf8(value)));
    world.settle();
    return membership;
  }

  private Observation observe() {
    var observation = observed.observe(new Recorder(events));
    world.settle();
    return observation;
  }

  private List<String> storedKeys() {
    return world.get(world.get(world.store.bucketAsync(Leases.BUCKET)).keysAsync(">")).items();
  }

  @Test
  void shouldListAndObserveMembers() {
    var first = join("a");
    world.get(leases.group("web").joinAsync(Bytes.utf8("other group")));
    var observation = observe();
    var second = join("b");

    world.get(first.leaveAsync());
    world.time.advance(TTL.multipliedBy(3));
    observation.close();
    assertEquals(
        List.of(new Group.Member(second.member().id(), "alice é", Bytes.utf8("b"))),
        world.get(observed.membersAsync()));
    join("c");

    assertEquals(List.of("+a", "+b", "-a"), events);
  }

  private void observeUpdates() {
    observed.observe(
        new Group.Observer() {
          @Override
          public void onJoin(Group.Member member) {
            events.add("+" + member.id());
          }

          @Override
          public void onLeave(Group.Member member) {
            events.add("-" + member.id());
          }

          @Override
          public void onUpdate(Group.Member before, Group.Member after) {
            events.add(before.value().utf8() + ">" + after.value().utf8());
          }

          @Override
          public void onSynced() {
            events.add("synced");
          }
        });
    world.settle();
  }

  @Test
  void shouldSignalTheInitialSyncOnlyOnceDespiteAReconnect() {
    world.get(group.joinAsync("web-0.eu é", Bytes.EMPTY));
    observeUpdates();
    world.get(group.joinAsync("web-1", Bytes.EMPTY));
    world.settle();
    bob.link.cut();
    world.time.advance(TTL.multipliedBy(2));
    bob.link.heal();
    world.time.advance(TTL);

    assertEquals(List.of("+web-0.eu é", "synced", "+web-1"), events);
  }

  @Test
  void shouldReplaceAMemberWithTheSameIdUntilTheReplacementLeaves() {
    world.get(group.joinAsync("web-0", Bytes.utf8("old")));
    observeUpdates();

    var successor = world.get(observed.joinAsync("web-0", Bytes.utf8("new")));
    world.time.advance(TTL.multipliedBy(3));
    world.get(successor.leaveAsync());
    world.time.advance(TTL.multipliedBy(2));

    assertEquals(List.of("+web-0", "synced", "old>new", "-web-0", "+web-0"), events);
    assertThrows(InvalidArgumentException.class, () -> group.joinAsync("", Bytes.EMPTY));
  }

  @Test
  void shouldReportAChangedValueAsALeaveAndAJoinByDefault() {
    var membership = join("a");
    observe();

    world.get(membership.updateValueAsync(Bytes.utf8("b")));
    world.settle();

    assertEquals(List.of("+a", "-a", "+b"), events);
    assertEquals(List.of(membership.member()), world.get(observed.membersAsync()));
    assertEquals(0, meters.get("holdfast.group.rejoins").counter().count());
  }

  @Test
  void shouldRejoinWithTheLastValue() {
    var membership = join("a");
    alice.link.cut();
    var first = membership.updateValueAsync(Bytes.utf8("b"));
    var second = membership.updateValueAsync(Bytes.utf8("c"));

    world.time.advance(TTL.multipliedBy(20));
    alice.link.heal();
    world.time.advance(TTL);

    assertTrue(first.isCompletedExceptionally() && second.isCompletedExceptionally());
    assertEquals(Bytes.utf8("c"), world.get(observed.membersAsync()).get(0).value());
  }

  @Test
  void shouldKeepAMembersValueIfTheStoreRejectsAnUpdate() {
    world.get(
        world.store.createBucketAsync(
            BucketConfig.builder(Leases.BUCKET).limitMarkerTtl(TTL).maxValueBytes(8192).build()));
    var membership = join("a");

    var tooLarge = membership.updateValueAsync(Bytes.wrap(new byte[10_000]));

    assertThrows(CompletionException.class, () -> world.get(tooLarge));
    assertEquals(Bytes.utf8("a"), membership.member().value());
    assertEquals(List.of(membership.member()), world.get(observed.membersAsync()));
  }

  @Test
  void shouldRejoinWithTheSameIdAfterALongPartition() {
    var membership = join("a");
    observe();

    alice.link.cut();
    world.time.advance(TTL.multipliedBy(20));
    assertEquals(List.of("+a", "-a"), events);
    alice.link.heal();
    world.time.advance(TTL);

    assertEquals(List.of("+a", "-a", "+a"), events);
    assertEquals(List.of(membership.member()), world.get(observed.membersAsync()));
    assertEquals(1, meters.get("holdfast.group.rejoins").counter().count());
  }

  @Test
  void shouldRejoinAfterTheBucketIsDeleted() {
    var membership = join("a");
    observe();

    world.get(world.store.deleteBucketAsync(Leases.BUCKET));
    world.time.advance(TTL);

    assertEquals(List.of(membership.member()), world.get(observed.membersAsync()));
    assertEquals("+a", events.get(events.size() - 1));
  }

  @Test
  void shouldRejoinAfterItsKeyIsDeleted() {
    var membership = join("a");
    observe();

    var bucket = world.get(world.store.bucketAsync(Leases.BUCKET));
    world.get(bucket.deleteAsync("member.web=2Eeu." + membership.member().id()));
    world.time.advance(TTL.multipliedBy(3));

    assertEquals(List.of("+a", "-a", "+a"), events);
  }

  @Test
  void shouldNotRejoinAfterLeaving() {
    var membership = join("a");
    alice.link.cut();
    world.time.advance(TTL);

    var _ = membership.leaveAsync();
    alice.link.heal();
    world.time.advance(TTL.multipliedBy(3));

    assertEquals(List.of(), storedKeys());
  }

  @Test
  void shouldLeaveNothingBehindAfterACancelledOrFailedJoin() {
    var config = BucketConfig.builder(Leases.BUCKET).limitMarkerTtl(TTL).maxValueBytes(4096);
    world.get(world.store.openOrCreateBucketAsync(config.build()));

    group.joinAsync(Bytes.EMPTY).cancel(false);
    var tooLarge = group.joinAsync(Bytes.wrap(new byte[5000]));
    var failure = assertThrows(CompletionException.class, () -> world.get(tooLarge));
    world.settle();

    assertInstanceOf(LimitExceededException.class, failure.getCause());
    assertEquals(List.of(), storedKeys());
  }

  @Test
  void shouldLeaveOnClose() {
    join("a");

    world.get(leases.closeAsync());

    assertEquals(List.of(), storedKeys());
    var failure = assertThrows(CompletionException.class, () -> join("b"));
    assertInstanceOf(UnavailableException.class, failure.getCause());
  }

  @Test
  void shouldSendOneEventPerChangeOfALargeGroup() {
    var members = new ArrayList<Group.Membership>();
    for (int i = 0; i < 1000; i++) {
      members.add(join("m" + i));
    }
    observe();
    assertEquals(1000, events.size());
    int before = bob.link.messages();

    world.time.advance(TTL);
    world.get(members.get(500).leaveAsync());
    join("new");

    assertEquals(List.of("-m500", "+new"), events.subList(1000, events.size()));
    assertEquals(2, bob.link.messages() - before);
  }
}

package io.holdfast.locks.internal.lease;

import io.holdfast.kv.Bytes;
import io.holdfast.locks.Group;
import io.holdfast.locks.Observation;
import io.holdfast.locks.internal.hold.Acquirer;
import io.holdfast.locks.internal.protocol.GroupKeys;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A group whose members are keys with a common prefix. Immutable. */
record LeasedGroup(LeaseClient client, GroupKeys keys) implements Group {
  @Override
  public String name() {
    return keys.name();
  }

  @Override
  public CompletableFuture<Membership> joinAsync(Bytes value) {
    return new GroupMember(client, keys, value).join();
  }

  @Override
  public Membership join(Bytes value) throws InterruptedException {
    return Acquirer.await(
        joinAsync(value),
        unclaimed -> {
          var unused = unclaimed.leaveAsync();
        });
  }

  @Override
  public CompletableFuture<List<Member>> membersAsync() {
    return client.session.requestAsync(
        bucket -> bucket.entriesAsync(keys.filter()), found -> keys.members(found.items()));
  }

  @Override
  public Observation observe(Observer observer) {
    return new GroupWatch(client, keys, observer).open();
  }

  @Override
  public String toString() {
    return "Group[" + name() + "]";
  }
}

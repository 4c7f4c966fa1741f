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
    return new GroupMember(client, keys, client.session.newId(), value).join();
  }

  @Override
  public CompletableFuture<Membership> joinAsync(String id, Bytes value) {
    client.session.requireTransactions("chosen member IDs");
    return new GroupMember(client, keys, id, value).join();
  }

  @Override
  public Membership join(Bytes value) throws InterruptedException {
    return await(joinAsync(value));
  }

  @Override
  public Membership join(String id, Bytes value) throws InterruptedException {
    return await(joinAsync(id, value));
  }

  private static Membership await(CompletableFuture<Membership> joined)
      throws InterruptedException {
    return Acquirer.await(
        joined,
        unclaimed -> {
          var _ = unclaimed.leaveAsync();
        });
  }

  @Override
  public CompletableFuture<List<Member>> membersAsync() {
    return client.session.callOnce(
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

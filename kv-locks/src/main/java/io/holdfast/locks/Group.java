package io.holdfast.locks;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Waiting;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A named set of live processes, for service discovery. Each member has a lease with {@link
 * LocksOptions#leaseTtl()} that is renewed in the background, so a member that crashes disappears
 * after that time. A member that loses its lease rejoins with the same ID and value. Thread-safe.
 *
 * <p>If the store returns without the members, as after a restore, an observer gives them two TTLs
 * to rejoin before it reports that they have left. On plain NATS, observers poll five times per
 * TTL.
 */
public interface Group {
  /**
   * A member of a group.
   *
   * @param id the ID that it chose, or else a random one
   * @param owner the {@linkplain LocksOptions#owner(String) label} of its client
   * @param value its current value, such as an address
   */
  record Member(String id, String owner, Bytes value) {}

  /** This process's membership of a group. Thread-safe. */
  interface Membership extends AutoCloseable {
    /** {@return the member as others see it} */
    Member member();

    /**
     * Changes the value that others see. If updates overlap, only the last may be stored.
     *
     * @param value the new value
     * @return a future that completes when this value or a later one is stored. It fails if the
     *     store rejects the value, and the member keeps its former one. It also fails after about
     *     one lease TTL without a reply, and the update then continues in the background.
     * @throws io.holdfast.kv.InvalidArgumentException if the store is plain NATS
     */
    CompletableFuture<Void> updateValueAsync(Bytes value);

    /**
     * Calls {@link #updateValueAsync} and waits for the result.
     *
     * @param value the new value
     * @throws InterruptedException if interrupted while waiting
     */
    default void updateValue(Bytes value) throws InterruptedException {
      Waiting.on(updateValueAsync(value));
    }

    /**
     * Leaves the group permanently. Idempotent.
     *
     * @return a future that completes when the member is gone; fails if the store stays
     *     unreachable, in which case the member expires
     */
    CompletableFuture<Void> leaveAsync();

    /**
     * Leaves the group, waiting at most {@link LocksOptions#closeTimeout}, even on an interrupted
     * thread. Failures are logged. Idempotent.
     */
    @Override
    void close();
  }

  /**
   * Receives the changes of a group, one at a time, on the scheduler's threads. For each member,
   * joins and leaves alternate. Exceptions are logged.
   */
  interface Observer {
    /**
     * Receives a member that has joined, or was present when the observation began.
     *
     * @param member the member
     */
    void onJoin(Member member);

    /**
     * Receives a member that has left or expired.
     *
     * @param member the member
     */
    void onLeave(Member member);

    /**
     * Receives a member whose value or owner has changed. The default reports a leave and a join.
     *
     * @param before the member as it was last reported
     * @param after the member as it is now
     */
    default void onUpdate(Member before, Member after) {
      try {
        onLeave(before);
      } finally {
        onJoin(after);
      }
    }

    /**
     * Signals that the initial members have been delivered. Called once, even if there are none.
     */
    default void onSynced() {}
  }

  /** {@return the name of the group} */
  String name();

  /**
   * Adds a member with a random ID. Cancelling the future withdraws it.
   *
   * @param value what others see of the member, such as its address
   * @return a future that completes once {@link #members} includes the member; fails if the store
   *     rejects it, or stays unreachable for about one lease TTL
   */
  CompletableFuture<Membership> joinAsync(Bytes value);

  /**
   * Calls {@link #joinAsync(Bytes)} and waits for the result.
   *
   * @param value what others see of the member
   * @return the membership, which the caller closes to leave
   * @throws InterruptedException if interrupted while waiting; the member is withdrawn
   */
  Membership join(Bytes value) throws InterruptedException;

  /**
   * Adds a member with a chosen ID, such as the name of a pod. It replaces a member with the same
   * ID, so a restarted process does not wait for its former lease. If the replaced process is still
   * alive, it returns within one lease TTL after this member has left.
   *
   * @param id the ID, in the form of a {@linkplain Locks#mutex lock name}
   * @param value what others see of the member, such as its address
   * @return a future as for {@link #joinAsync(Bytes)}
   * @throws io.holdfast.kv.InvalidArgumentException if the ID is empty or too long, or the store is
   *     plain NATS
   */
  CompletableFuture<Membership> joinAsync(String id, Bytes value);

  /**
   * Calls {@link #joinAsync(String, Bytes)} and waits for the result.
   *
   * @param id the member's ID
   * @param value what others see of the member
   * @return the membership, which the caller closes to leave
   * @throws InterruptedException if interrupted while waiting; the member is withdrawn
   */
  default Membership join(String id, Bytes value) throws InterruptedException {
    return Waiting.on(joinAsync(id, value));
  }

  /**
   * Reads the current members from the store.
   *
   * @return a future with the members, sorted by ID
   */
  CompletableFuture<List<Member>> membersAsync();

  /**
   * Calls {@link #membersAsync} and waits for the result.
   *
   * @return the members, sorted by ID
   * @throws InterruptedException if interrupted while waiting
   */
  default List<Member> members() throws InterruptedException {
    return Waiting.on(membersAsync());
  }

  /**
   * Reports the current members and then each change. An observer that is slow or disconnected
   * receives the net changes, so it may miss a member that joined and left meanwhile. On plain NATS
   * the group is polled five times per lease TTL.
   *
   * @param observer receives the changes
   * @return a handle that stops the observation
   */
  Observation observe(Observer observer);
}

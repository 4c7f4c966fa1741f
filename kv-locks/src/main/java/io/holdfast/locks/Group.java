package io.holdfast.locks;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Waiting;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A named set of live processes, for service discovery. Each member has a lease with {@link
 * LocksOptions#leaseTtl()} that is renewed in the background, so a member that crashes disappears
 * after that time. A member that loses its lease rejoins with the same ID and value. Thread-safe.
 */
public interface Group {
  /**
   * A member of a group.
   *
   * @param id the unique ID of the membership
   * @param owner the {@linkplain LocksOptions#owner(String) label} of its client
   * @param value the value with which it joined, such as an address
   */
  record Member(String id, String owner, Bytes value) {}

  /** This process's membership of a group. Thread-safe. */
  interface Membership extends AutoCloseable {
    /** {@return the member as others see it} */
    Member member();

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
  }

  /** {@return the name of the group} */
  String name();

  /**
   * Adds a new member. Cancelling the future withdraws it.
   *
   * @param value what others see of the member, such as its address
   * @return a future that completes once {@link #members} includes the member; fails if the store
   *     rejects it, or stays unreachable for about one lease TTL
   */
  CompletableFuture<Membership> joinAsync(Bytes value);

  /**
   * Calls {@link #joinAsync} and waits for the result.
   *
   * @param value what others see of the member
   * @return the membership, which the caller closes to leave
   * @throws InterruptedException if interrupted while waiting; the member is withdrawn
   */
  Membership join(Bytes value) throws InterruptedException;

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

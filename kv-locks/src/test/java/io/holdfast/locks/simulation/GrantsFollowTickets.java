package io.holdfast.locks.simulation;

/** G30: a lock is granted to the oldest ticket, and without a ticket only if the queue is empty. */
final class GrantsFollowTickets implements LockChecker {
  private final Violations violations;

  GrantsFollowTickets(Violations violations) {
    this.violations = violations;
  }

  @Override
  public void granted(LockTable.Grant grant, LockTable before) {
    var first = before.tickets(grant.lock()).firstEntry();
    if (first != null && !first.getValue().attempt().equals(grant.attempt())) {
      violations.add("G30", grant + " passed the oldest ticket " + first.getValue());
    }
  }
}

package io.holdfast.raft.internal.cluster;

import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.Outcome;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/** Updates the replicated member list with a compare-and-set loop. Thread-safe. */
final class MemberListUpdater {
  private static final int ATTEMPTS = 5;

  private final AddressBook book;
  private final ClusterLog log;

  MemberListUpdater(AddressBook book, ClusterLog log) {
    this.book = book;
    this.log = log;
  }

  /** Applies {@code change} and completes with the new list, or with the exception it throws. */
  CompletableFuture<Roster> edit(UnaryOperator<Roster> change) {
    return edit(change, ATTEMPTS);
  }

  /** Reads the member list linearizably. In a new cluster, writes the founders' list first. */
  CompletableFuture<Roster> read() {
    return current()
        .thenCompose(
            now -> now.version() == 0 ? writeFirst(now) : CompletableFuture.completedFuture(now));
  }

  private CompletableFuture<Roster> writeFirst(Roster founders) {
    // A follower that was restarted with only its own address must not remove the other nodes.
    if (!log.leads() && !founders.members().containsAll(book.voters())) {
      throw new UnavailableException("the leader has not written the member list yet: try again");
    }
    return write(founders).thenCompose(first -> current());
  }

  private CompletableFuture<Roster> current() {
    return log.readBarrier().thenApply(fresh -> book.roster());
  }

  private CompletableFuture<Roster> edit(UnaryOperator<Roster> change, int attempts) {
    return read()
        .thenCompose(now -> {
          Roster next = change.apply(now);
          return next.equals(now)
              ? CompletableFuture.completedFuture(now)
              : write(next).thenCompose(done -> done ? written(next) : retry(change, attempts));
        });
  }

  private CompletableFuture<Boolean> write(Roster next) {
    return log.submit(new Command.SetMembers(next.version(), next.text()))
        .thenApply(outcome -> outcome instanceof Outcome.MembersSet);
  }

  private static CompletableFuture<Roster> written(Roster next) {
    return CompletableFuture.completedFuture(
        new Roster(next.version() + 1, next.nextNumber(), next.nodes()));
  }

  private CompletableFuture<Roster> retry(UnaryOperator<Roster> change, int attempts) {
    return attempts > 1
        ? edit(change, attempts - 1)
        : CompletableFuture.failedFuture(
            new UnavailableException(
                "the member list keeps being modified concurrently; this change was not "
                    + "applied: try again"));
  }
}

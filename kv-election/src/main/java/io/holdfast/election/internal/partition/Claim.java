package io.holdfast.election.internal.partition;

import io.holdfast.election.Leadership;
import io.holdfast.election.Revocation;
import io.holdfast.election.internal.Role;
import io.holdfast.election.internal.TermHandler;
import io.holdfast.election.internal.TermLoop;
import io.holdfast.kv.Bytes;
import io.holdfast.locks.HoldState;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A worker's candidacy for one partition, which passes each term to the partition's work. Confined
 * to the worker's mailbox, except {@link #isOwned} and {@link #isWorker}.
 */
final class Claim implements TermHandler {
  final String partition;
  final TermLoop candidacy;
  @Nullable CompletableFuture<Void> released;

  /** How often no successor was found since the partition left the share. */
  int emptySearches;

  private final TermHandler work;
  private final Consumer<Leadership> onOwned;
  private volatile @Nullable Leadership term;

  /** Starts the campaign. Its result reaches the mailbox only after the present task. */
  Claim(String partition, WorkerSpec spec, PartitionClient client, WorkerContext context) {
    this.partition = partition;
    this.work = spec.work().apply(partition);
    this.onOwned = begun -> client.events.acquired(context.keys().set(), begun);
    Role role = Role.owner(context.keys().lock(partition));
    this.candidacy = client.campaign(role, Bytes.utf8(spec.id()), this, context.supervisor());
  }

  boolean isOwned() {
    Leadership current = term;
    return current != null && current.isExclusive();
  }

  @Override
  public void elected(TermLoop loop, Leadership begun) {
    term = begun;
    work.elected(loop, begun);
    onOwned.accept(begun);
  }

  @Override
  public void revoked(Leadership ending, Revocation reason, Runnable afterwards) {
    work.revoked(ending, reason, afterwards);
    if (reason instanceof Revocation.Closed) {
      // Work that is saving its progress before a move must still learn that the hold has ended.
      ending.onState(state -> {
        if (state instanceof HoldState.Lost lost) {
          work.revoked(ending, new Revocation.Lost(lost.reason()), afterwards);
        } else if (state instanceof HoldState.Released) {
          work.revoked(ending, new Revocation.Resigned(), afterwards);
        }
      });
    }
  }

  @Override
  public boolean isWorker() {
    return work.isWorker();
  }
}

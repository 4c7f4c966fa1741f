package io.holdfast.election.internal;

import io.holdfast.election.Candidacy;
import io.holdfast.election.Candidate;
import io.holdfast.election.Election;
import io.holdfast.election.ElectionObserver;
import io.holdfast.election.Leader;
import io.holdfast.election.LeaderTask;
import io.holdfast.election.Leadership;
import io.holdfast.election.RunPolicy;
import io.holdfast.election.TermListener;
import io.holdfast.kv.Bytes;
import io.holdfast.locks.HolderObserver;
import io.holdfast.locks.LockStatus;
import io.holdfast.locks.Locks;
import io.holdfast.locks.Mutex;
import io.holdfast.locks.MutexHandle;
import io.holdfast.locks.Observation;
import io.holdfast.locks.internal.protocol.ScheduleLabel;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** An election backed by a mutex. */
public final class MutexElection implements Election {
  /** An effectively infinite timeout. */
  private static final Duration UNTIL_ELECTED = Duration.ofDays(36_500);

  final Role role;
  final ElectionListener events;
  private final Locks locks;
  private final Mutex mutex;
  private final Candidacies candidacies;

  MutexElection(Locks locks, Role role, ElectionListener events, Candidacies candidacies) {
    this.locks = locks;
    this.role = role;
    this.mutex = locks.mutex(role.lock());
    this.events = events;
    this.candidacies = candidacies;
  }

  @Override
  public String name() {
    return mutex.name();
  }

  @Override
  public Candidacy startCandidacy(Bytes value, TermListener listener) {
    var terms = new TermCallbacks(name(), listener, candidacies.options.scheduler());
    return candidacies.start(this, value, terms);
  }

  @Override
  public Candidacy runWhileLeader(Bytes value, LeaderTask task, RunPolicy policy) {
    var terms =
        new TermRuns((loop, term) -> new TaskRun(task, policy, candidacies.options, loop, term));
    return candidacies.start(this, value, terms);
  }

  @Override
  public CompletableFuture<Leadership> campaignAsync(Bytes value) {
    return elect(value, MutexLeadership::new, error -> {});
  }

  /** Campaigns. A candidacy must cancel the campaign after {@code onError}. */
  <T> CompletableFuture<T> elect(
      Bytes value, Function<MutexHandle, T> term, Consumer<Error> onError) {
    var campaign = events.campaigning(name());
    var granted = mutex.withValue(value).acquireAsync(UNTIL_ELECTED);
    var elected = new CompletableFuture<T>();
    var _ =
        granted.whenComplete((held, error) -> {
          try {
            campaign.ended(held, error);
            if (error != null) {
              elected.completeExceptionally(error);
            } else if (!elected.complete(term.apply(held))) {
              var unusedRelease = held.releaseAsync();
            }
          } catch (Error e) {
            onError.accept(e);
            elected.completeExceptionally(e);
          }
        });
    var unusedWithdrawal =
        elected.whenComplete((leadership, error) -> {
          // After an error in the callback above, nobody else has the grant.
          if (!granted.cancel(false) && error != null) {
            var unusedRelease = granted.thenCompose(held -> held.releaseAsync());
          }
        });
    return elected;
  }

  @Override
  public Leadership campaign(Bytes value) throws InterruptedException {
    return campaign(value, UNTIL_ELECTED).orElseThrow();
  }

  @Override
  public Optional<Leadership> campaign(Bytes value, Duration longest) throws InterruptedException {
    var campaign = events.campaigning(name());
    try {
      var granted = mutex.withValue(value).tryAcquire(longest);
      campaign.ended(granted.orElse(null), null);
      return granted.map(MutexLeadership::new);
    } catch (RuntimeException | InterruptedException e) {
      campaign.ended(null, e);
      throw e;
    }
  }

  /** Finds the first waiting candidate with the given owner label. */
  CompletableFuture<Optional<LockStatus.Waiter>> waiting(String owner) {
    return locks
        .statusAsync(name())
        .thenApply(status ->
            status.waiters().stream().filter(next -> next.owner().equals(owner)).findFirst());
  }

  /** Finds the leader if its {@link ScheduleLabel} lacks a method. */
  public CompletableFuture<Optional<Leader>> leaderWithout(String method) {
    return locks
        .holderAsync(name())
        .thenApply(found ->
            found
                .filter(holder -> ScheduleLabel.lacks(holder.value(), method))
                .map(MutexElection::leader));
  }

  /** Returns why the store is unreachable, or empty if it responds. */
  Optional<Throwable> storeFailure() {
    return locks.storeFailure();
  }

  @Override
  public CompletableFuture<Optional<Leader>> leaderAsync() {
    return locks
        .holderAsync(name())
        .thenApply(holder -> holder.filter(MutexElection::leads).map(MutexElection::leader));
  }

  @Override
  public CompletableFuture<List<Candidate>> candidatesAsync() {
    return locks.statusAsync(name()).thenApply(MutexElection::candidates);
  }

  private static List<Candidate> candidates(LockStatus status) {
    return Stream.concat(
            status.holder().filter(MutexElection::leads).stream()
                .map(holder ->
                    new Candidate(holder.owner(), ScheduleLabel.hide(holder.value()), true)),
            status.waiters().stream()
                .map(next -> new Candidate(next.owner(), ScheduleLabel.hide(next.value()), false)))
        .toList();
  }

  @Override
  public Observation observe(ElectionObserver observer) {
    return locks.observe(
        name(),
        new HolderObserver() {
          @Override
          public void onHolder(LockStatus.Holder holder) {
            if (leads(holder)) {
              observer.onLeader(leader(holder));
            } else {
              observer.onVacancy();
            }
          }

          @Override
          public void onFree() {
            observer.onVacancy();
          }
        });
  }

  /** A foreign entry blocks the election but is not a leader. */
  private static boolean leads(LockStatus.Holder holder) {
    return holder.grip() == LockStatus.Grip.HELD;
  }

  private static Leader leader(LockStatus.Holder holder) {
    return new Leader(holder.token(), ScheduleLabel.hide(holder.value()), holder.owner());
  }
}

package io.holdfast.election.internal.partition;

import static io.holdfast.kv.internal.Supervisor.REPLY_TIMEOUT;
import static java.time.temporal.ChronoUnit.MILLIS;

import io.holdfast.election.PartitionWorker;
import io.holdfast.election.internal.Role;
import io.holdfast.election.internal.TermLoop;
import io.holdfast.election.internal.TermRuns;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.Closing;
import io.holdfast.kv.internal.Supervisor;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.thread.Mailbox;
import io.holdfast.locks.internal.session.CallerContext;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One process's part in a set of partitions. The planner, which is one of the workers, stores a
 * <em>share</em> of the partitions for each. This worker keeps a {@link Claim}, a campaign for the
 * partition's mutex, for each partition in its share, and closes the others. Every event leads to
 * {@link #advance}, which compares the share with the claims. The worker keeps working on a
 * partition that has left its share until a successor has queued for it.
 *
 * <p>Thread-safe: other threads change only flags and the known partitions. All other state changes
 * in the mailbox.
 */
public final class Worker implements PartitionWorker, Supervisor.Client {
  private static final Log log = Log.of(Worker.class);

  private final PartitionClient client;
  private final WorkerContext context;
  private final WorkerSpec spec;
  private final KnownPartitions known;

  /** The restart delay and start time that this worker stores with each list of partitions. */
  private final PartitionList ownList;

  private final Membership<Set<String>> membership;
  private final PlanWatch planWatch;
  private final Map<String, Claim> claims = new ConcurrentSkipListMap<>();
  private final AtomicBoolean advanceQueued = new AtomicBoolean();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private @Nullable TermLoop plannerCandidacy;

  /** The planner from when this worker last had that role. It has no notes once it has stopped. */
  private @Nullable Planner planner;

  /** Completes when the worker has left its groups and the election. Null until it closes. */
  private @Nullable CompletableFuture<?> departure;

  /** Publishes the worker's trouble, such as failing tasks. Null while there is none. */
  private @Nullable Membership<Notes> notesMembership;

  /** The partitions outside the share that wait for a successor. */
  private final List<Claim> kept = new ArrayList<>();

  /** When the unanswered search for successors began, if there is one. */
  private @Nullable Long searchNanos;

  /** The last share that was read. It stays in force while the store is unreachable. */
  private volatile Set<String> assigned = Set.of();

  private volatile boolean started;
  private volatile boolean suspended;
  private volatile boolean closing;

  Worker(PartitionClient client, WorkerContext context, WorkerSpec spec) {
    this.client = client;
    this.context = context;
    this.spec = spec;
    this.known = new KnownPartitions(context.keys(), spec.partitions());
    // Truncated as in the store, to compare equal with what is read from there.
    Instant now = context.options().scheduler().clock().wallTime().truncatedTo(MILLIS);
    this.ownList = new PartitionList(Set.of(), spec.restartDelay(), null, now, 0);
    Function<Set<String>, Bytes> format = names -> ownList.with(names, null).write();
    this.membership =
        new Membership<>(context, context.group(), spec.id(), "join the workers", format);
    this.planWatch = new PlanWatch(context, context.keys().plan(spec.id()), this::changed);
  }

  /** Starts the worker, which until then only collects its partitions. Call once. */
  public void start() {
    client.register(this);
    context.supervisor().start(this);
    started = true;
    changed();
  }

  /** Gives up all partitions without leaving the group, or takes them again. */
  public void suspend(boolean on) {
    suspended = on;
    changed();
  }

  private void changed() {
    if (advanceQueued.compareAndSet(false, true)) {
      context.supervisor().mailbox().execute(this::advance);
    }
  }

  private void advance() {
    advanceQueued.set(false);
    if (closed.isDone()) {
      return;
    }
    if (started && !closing) {
      try {
        participate();
      } catch (UnavailableException clientClosed) {
        closing = true;
      }
    }
    if (closing) {
      leave();
    }
  }

  private void participate() {
    if (plannerCandidacy == null) {
      var terms = new TermRuns((loop, term) -> planner = new Planner(context, term));
      plannerCandidacy =
          client.campaign(
              Role.planner(context.keys().set()), spec.plannerValue(), terms, context.supervisor());
    }
    membership.set(known.snapshot());
    planWatch.open();
    PlanWatch.View view = planWatch.view();
    if (view != null) {
      assigned = view.shareOf(id());
    }
    Set<String> eligible = suspended ? Set.of() : known.snapshot();
    releaseUnwantedClaims(eligible);
    assigned.stream()
        .filter(partition -> !claims.containsKey(partition) && eligible.contains(partition))
        .sorted()
        .forEach(partition -> claims.put(partition, new Claim(partition, spec, client, context)));
  }

  /**
   * Releases each claim unless its partition is in {@code eligible}, and is either assigned or
   * owned already. One that is only owned is {@linkplain #kept kept} for a successor. A claim stays
   * until its task has returned, so this worker never runs a partition twice.
   */
  private void releaseUnwantedClaims(Set<String> eligible) {
    kept.clear();
    claims.values().removeIf(claim -> claim.released != null && claim.released.isDone());
    for (Claim claim : claims.values()) {
      if (claim.released != null || !eligible.contains(claim.partition)) {
        release(claim);
      } else if (assigned.contains(claim.partition)) {
        claim.emptySearches = 0;
      } else if (claim.isOwned()) {
        kept.add(claim);
      } else {
        release(claim);
      }
    }
  }

  private void release(Claim claim) {
    if (claim.released == null) {
      claim.released = claim.candidacy.close();
      context.when(claim.released, this::changed);
    }
  }

  /**
   * Looks for waiters at the mutexes of the kept partitions, in one search. If it fails, the next
   * check repeats it.
   */
  private void findSuccessors() {
    PlanWatch.View view = planWatch.view();
    long now = context.nanos();
    boolean searching = searchNanos != null && now - searchNanos < REPLY_TIMEOUT.toNanos();
    if (view == null || kept.isEmpty() || searching) {
      return;
    }
    searchNanos = now;
    List<String> locks = kept.stream().map(claim -> context.keys().lock(claim.partition)).toList();
    var awaited = Successors.find(view.bucket(), locks);
    context.when(
        awaited,
        () -> {
          searchNanos = null;
          if (!awaited.isCompletedExceptionally()) {
            releaseToSuccessors(Set.copyOf(locks), awaited.join());
          }
        });
  }

  private void releaseToSuccessors(Set<String> searchedLocks, Set<String> awaitedLocks) {
    for (Claim claim : kept) {
      String lock = context.keys().lock(claim.partition);
      if (awaitedLocks.contains(lock)) {
        release(claim);
      } else if (searchedLocks.contains(lock)) {
        claim.emptySearches++;
      }
    }
  }

  /**
   * Publishes this worker's trouble for {@code holdfast status}. The entry exists only while there
   * is any, so an untroubled worker costs nothing.
   */
  private void publishNotes() {
    var all = new ArrayList<>(spec.notes().get());
    if (planner != null) {
      all.addAll(planner.judge());
    }
    // The first search may precede the ticket of a healthy successor.
    kept.stream()
        .filter(claim -> claim.emptySearches > 1)
        .forEach(claim -> all.add(new Notes.Note(Notes.Kind.KEPT, claim.partition, "")));
    if (all.isEmpty()) {
      var _ = withdrawNotes();
      return;
    }
    if (notesMembership == null) {
      notesMembership =
          new Membership<>(
              context, context.notes(), client.newId(), "report the trouble", Notes::write);
    }
    notesMembership.set(new Notes(context.keys().set(), id(), all));
  }

  private CompletableFuture<?> withdrawNotes() {
    Membership<Notes> ending = notesMembership;
    notesMembership = null;
    return ending == null ? CompletableFuture.completedFuture(null) : ending.leave();
  }

  /** Runs again after each event while the worker closes, until nothing is left to wait for. */
  private void leave() {
    if (departure == null) {
      // The share stays reserved for the restart delay, in case this worker returns.
      var reserved = planWatch.reserve(id(), ownList);
      planWatch.close();
      assigned = Set.of();
      var resigned =
          plannerCandidacy == null
              ? CompletableFuture.completedFuture(null)
              : plannerCandidacy.close();
      departure = CompletableFuture.allOf(reserved, resigned, membership.leave());
      context.when(departure, this::changed);
    }
    releaseUnwantedClaims(Set.of());
    if (claims.isEmpty() && notesMembership != null) {
      // The notes stay until now, to show that the tasks are within their grace period.
      departure = CompletableFuture.allOf(departure, withdrawNotes());
      context.when(departure, this::changed);
    }
    if (departure.isDone() && claims.isEmpty()) {
      context.supervisor().close();
      client.unregister(this);
      // On another thread, because dependent stages may block. The new mailbox is used only
      // because it falls back to this thread if the scheduler has closed.
      new Mailbox(context.options().scheduler()).execute(() -> closed.complete(null));
    }
  }

  @Override
  public void recover(Error cause) {
    advanceQueued.set(false);
    forEachCandidacy(candidacy -> candidacy.recover(cause));
  }

  @Override
  public void check() {
    forEachCandidacy(Supervisor.Client::check);
    advance();
    findSuccessors();
    if (!closing || (!claims.isEmpty() && !client.hasEnded())) {
      publishNotes();
    }
  }

  private void forEachCandidacy(Consumer<Supervisor.Client> action) {
    claims.values().forEach(claim -> action.accept(claim.candidacy));
    if (plannerCandidacy != null) {
      action.accept(plannerCandidacy);
    }
  }

  @Override
  public String id() {
    return spec.id();
  }

  /** Returns the name of the set of partitions. */
  @Override
  public String set() {
    return context.keys().set();
  }

  int assigned() {
    return assigned.size();
  }

  @Override
  public Set<String> owned() {
    var owned = new TreeSet<String>();
    claims.values().stream().filter(Claim::isOwned).forEach(claim -> owned.add(claim.partition));
    return Collections.unmodifiableSet(owned);
  }

  @Override
  public void add(String partition) {
    known.add(partition);
    changed();
  }

  @Override
  public void remove(String partition) {
    known.remove(partition);
    changed();
  }

  @Override
  public void update(Collection<String> partitions) {
    known.replace(partitions);
    changed();
  }

  @Override
  public CompletableFuture<Void> closeAsync() {
    if (!closing) {
      closing = true;
      changed();
    }
    return CallerContext.of(context.options()).around(closed.copy());
  }

  /** Starts closing, and returns what the calling thread can wait for: not its own task. */
  CompletableFuture<Void> closeForCaller() {
    boolean calledByOwnTask = claims.values().stream().anyMatch(Claim::isWorker);
    var done = closeAsync();
    return calledByOwnTask ? CompletableFuture.completedFuture(null) : done;
  }

  @Override
  public void close() {
    try {
      Closing.await(this::closeForCaller, context.options().closeTimeout());
    } catch (TimeoutException | ExecutionException e) {
      log.warn("Closing the worker of '{}' continues in the background", context.keys().set());
    }
  }
}

package io.holdfast.election.internal.partition;

import io.holdfast.election.Leadership;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Headers;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.internal.Retry;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.locks.Group;
import io.holdfast.locks.Observation;
import io.holdfast.locks.internal.protocol.MarkerTimes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the stored shares in step with the group, during one term of the elected planner. Only the
 * planner observes the group, so the traffic of a change grows with the members and not with their
 * square. Confined to a worker's mailbox.
 */
final class Planner {
  private static final int MAX_OPERATIONS = 1000;

  private final WorkerContext context;
  private final Leadership term;
  private final Map<String, PartitionList> members = new HashMap<>();
  private final Map<String, Bytes> values = new HashMap<>();
  private final Newcomers newcomers;
  private final Map<String, Notes> notes = new HashMap<>();
  private final Detours detours = new Detours();
  private final List<Observation> observations = new ArrayList<>();
  private final PlanWatch plan;
  private final Retry retry;
  private Scheduler.Cancellation timer = () -> {};
  private boolean membersSynced;
  private boolean notesSynced;
  private boolean queued;
  private boolean writing;
  private boolean closed;

  /** The revision of the last write, which the watch must deliver before the next plan. */
  private long written;

  /** Whether a member has joined or changed since the last balancing, and when. */
  private boolean unsettled;

  private long firstChangeNanos;
  private long lastChangeNanos;

  Planner(WorkerContext context, Leadership term) {
    this.context = context;
    this.term = term;
    this.newcomers = new Newcomers(WorkerContext.patienceNanos(context.options()));
    this.plan = new PlanWatch(context, context.keys().plans(), this::changed);
    this.retry = context.retry("store the assignment");
  }

  Leadership term() {
    return term;
  }

  void start() {
    observations.add(context.group().observe(new Mirror(this::update, () -> membersSynced = true)));
    observations.add(context.notes().observe(new Mirror(this::note, () -> notesSynced = true)));
    plan.open();
  }

  void close() {
    closed = true;
    timer.cancel();
    plan.close();
    observations.forEach(Observation::close);
  }

  /** Passes the values of a group's members to the mailbox; null stands for one that has left. */
  private final class Mirror implements Group.Observer {
    private final BiConsumer<String, @Nullable Bytes> onValue;
    private final Runnable whenSynced;

    Mirror(BiConsumer<String, @Nullable Bytes> onValue, Runnable whenSynced) {
      this.onValue = onValue;
      this.whenSynced = whenSynced;
    }

    @Override
    public void onJoin(Group.Member member) {
      pass(member.id(), member.value());
    }

    @Override
    public void onUpdate(Group.Member before, Group.Member after) {
      onJoin(after);
    }

    @Override
    public void onLeave(Group.Member member) {
      pass(member.id(), null);
    }

    private void pass(String id, @Nullable Bytes value) {
      context.supervisor().guard(() -> context.run(() -> onValue.accept(id, value))).run();
    }

    @Override
    public void onSynced() {
      context.run(
          () -> {
            whenSynced.run();
            changed();
          });
    }
  }

  private void note(String id, @Nullable Bytes value) {
    Notes read = value == null ? null : Notes.read(value);
    if (read != null && read.set().equals(context.keys().set())) {
      notes.put(id, read);
      changed();
    } else if (notes.remove(id) != null) {
      changed();
    }
  }

  /** Members usually know the same partitions, so they share one parsed copy. */
  private @Nullable PartitionList parse(Bytes value) {
    for (var other : values.entrySet()) {
      if (other.getValue().equals(value)) {
        return members.get(other.getKey());
      }
    }
    return PartitionList.read(value);
  }

  private void update(String id, @Nullable Bytes value) {
    PartitionList known = value == null ? null : parse(value);
    if (value == null || known == null) {
      members.remove(id);
      values.remove(id);
      PlanWatch.View view = plan.view();
      newcomers.left(id, view == null ? null : view.shares().get(id), context.nanos());
    } else {
      members.put(id, known);
      values.put(id, value);
      lastChangeNanos = context.nanos();
      newcomers.joined(id, lastChangeNanos, membersSynced);
      firstChangeNanos = unsettled ? firstChangeNanos : lastChangeNanos;
      unsettled = true;
    }
    changed();
  }

  /** Plans once after the events that are already queued. */
  private void changed() {
    if (!queued) {
      queued = true;
      context.run(this::plan);
    }
  }

  private void plan() {
    queued = false;
    PlanWatch.View view = plan.view();
    if (closed
        || !membersSynced
        || !notesSynced
        || writing
        || !retry.isDue()
        || view == null
        || view.revision() < written) {
      return;
    }
    var now = new Plan(view.shares(), members, context.options().scheduler().clock().wallTime());
    Duration wait = unsettled && now.mayWait() ? untilSettled() : Duration.ZERO;
    timer.cancel();
    if (wait.isZero()) {
      var failed = Plan.noted(notes.values(), Notes.Kind.FAILED);
      var admitted = newcomers.admit(members, view.shares(), failed, context.nanos());
      unsettled = admitted.size() < members.size();
      if (unsettled) {
        firstChangeNanos = context.nanos();
        timer = context.after(untilSettled(), this::changed);
      } else {
        Stream.concat(
                now.nextExpiry().map(end -> Duration.between(now.now(), end)).stream(),
                newcomers.untilNextExpiry(context.nanos()).stream())
            .min(Duration::compareTo)
            .ifPresent(delay -> timer = context.after(delay, this::changed));
      }
      var among = new Plan(view.shares(), admitted, now.now());
      write(view, among.balanced(context.keys().set(), notes.values(), detours));
    } else {
      timer = context.after(wait, this::changed);
      write(view, now.unchanged());
    }
  }

  /** Waits for a pause in the changes, but not indefinitely. */
  private Duration untilSettled() {
    long max = WorkerContext.patienceNanos(context.options());
    long now = context.nanos();
    long left =
        Math.min(newcomers.pauseNanos() - (now - lastChangeNanos), max - (now - firstChangeNanos));
    return Duration.ofNanos(Math.max(0, left));
  }

  private void write(PlanWatch.View view, Map<String, PartitionList> next) {
    var operations = changes(view.shares(), next);
    if (operations.isEmpty()) {
      return;
    }
    writing = true;
    var unused =
        term.guard(view.bucket())
            .commitAsync(new Transaction(List.of(), operations))
            .whenComplete((result, error) -> context.run(() -> wrote(result, error)));
  }

  /** Returns as many changes as fit in one message. The next plan finds the rest. */
  private List<Operation> changes(Map<String, PartitionList> from, Map<String, PartitionList> to) {
    var operations = new ArrayList<Operation>();
    int bytes = 0;
    for (var share : to.entrySet()) {
      if (!share.getValue().equals(from.get(share.getKey()))) {
        var put = Operation.Put.of(context.keys().plan(share.getKey()), share.getValue().write());
        bytes += put.key().length() + put.value().length();
        if (!operations.isEmpty()
            && (bytes > PartitionList.MAX_BYTES || operations.size() == MAX_OPERATIONS)) {
          return operations;
        }
        operations.add(put);
      }
    }
    new TreeSet<>(from.keySet())
        .stream()
            .filter(member -> !to.containsKey(member))
            .limit(MAX_OPERATIONS)
            .map(context.keys()::plan)
            .forEach(
                key ->
                    operations.add(new Operation.Purge(key, Headers.NONE, MarkerTimes.SETTLING)));
    return operations;
  }

  private void wrote(Transaction.Result result, @Nullable Throwable error) {
    writing = false;
    if (closed) {
      return;
    }
    if (error != null) {
      // If the write was applied after all, the watch reports it.
      context.after(retry.failed(error), this::changed);
      return;
    }
    if (result instanceof Transaction.Result.Committed committed) {
      written = committed.firstRevision() + committed.revisions() - 1;
    }
    retry.succeeded();
    changed();
  }
}

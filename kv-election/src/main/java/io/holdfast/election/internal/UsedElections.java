package io.holdfast.election.internal;

import io.holdfast.kv.time.Scheduler;
import io.holdfast.locks.LocksOptions;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/** Keeps meters for the elections that have a campaign, a term or a candidacy. Thread-safe. */
final class UsedElections implements ElectionListener {
  /** The last few unused elections stay this long, so that the end of a term can be scraped. */
  private static final Duration RETENTION = Duration.ofMinutes(5);

  private static final int MAX_UNUSED = 4;

  private final LocksOptions options;
  private final Map<String, ElectionMeters> registered = new HashMap<>();
  private final Map<String, Integer> users = new HashMap<>();
  private final Map<String, Scheduler.Cancellation> unused = new LinkedHashMap<>();

  private UsedElections(LocksOptions options) {
    this.options = options;
  }

  /** Creates the listener. The options must have a registry. */
  static ElectionListener of(LocksOptions options) {
    return new UsedElections(options);
  }

  private synchronized ElectionMeters use(String election) {
    var meters = registered.computeIfAbsent(election, name -> new ElectionMeters(options, name));
    users.merge(election, 1, Integer::sum);
    Objects.requireNonNullElse(unused.remove(election), () -> {}).cancel();
    return meters;
  }

  private synchronized void release(String election) {
    if (users.remove(election, 1)) {
      unused.put(election, options.scheduler().schedule(RETENTION, () -> remove(election)));
      if (unused.size() > MAX_UNUSED) {
        remove(unused.keySet().iterator().next());
      }
    }
    users.computeIfPresent(election, (name, count) -> count - 1);
  }

  private synchronized void remove(String election) {
    if (unused.containsKey(election)) {
      unused.remove(election).cancel();
      registered.remove(election).meters.removeAll();
    }
  }

  @Override
  public Campaign campaigning(String election) {
    return use(election).campaigning(() -> release(election));
  }

  @Override
  public void candidacyStarted(TermLoop candidacy) {
    use(candidacy.role().lock()).candidacies.add(candidacy);
  }

  @Override
  public synchronized void candidacyClosed(TermLoop candidacy) {
    ElectionMeters meters = registered.get(candidacy.role().lock());
    if (meters != null && meters.candidacies.remove(candidacy)) {
      release(candidacy.role().lock());
    }
  }

  @Override
  public synchronized void closed() {
    registered.values().forEach(election -> election.meters.removeGauges());
    unused.values().forEach(Scheduler.Cancellation::cancel);
    users.clear();
  }
}

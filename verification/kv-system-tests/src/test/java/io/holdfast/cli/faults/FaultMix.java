package io.holdfast.cli.faults;

import io.holdfast.simulation.history.Op.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Plays episodes of faults on one cluster for a given time, and reports each with its seed. */
final class FaultMix {
  /** On a slow machine a short mix takes longer rather than show nothing. */
  private static final int LEAST = 2;

  /** Ends the mix if faults repeatedly cannot be injected. */
  private static final int MOST_SHORT = 6;

  /** How often a required kind is drawn before it counts as impossible to inject. */
  private static final int MAX_DRAWS = 3;

  /**
   * The maximum number of fault rounds in an episode. A jnats watch takes 15 s to notice that its
   * node has restarted. Further faults in that time cost nothing, and it must survive them.
   */
  private static final int ONE_AFTER_ANOTHER = 5;

  private final Path directory;
  private final long seed;
  private final Duration time;
  private final List<Fault> kinds;
  private final List<Fault> required;
  private final Consumer<String> out;
  private final Random order;

  /** One seed for each episode, so that the order of faults does not depend on their outcomes. */
  private final Random details;

  private final List<Fault> bag = new ArrayList<>();
  private final Map<Fault, Integer> fired = new EnumMap<>(Fault.class);
  private final Map<Fault, Integer> draws = new EnumMap<>(Fault.class);
  private final Map<Outcome, Long> outcomes = new EnumMap<>(Outcome.class);
  private final List<String> violations = new ArrayList<>();
  private final List<String> voids = new ArrayList<>();
  private int episodes;
  private long longestOutage;
  private long end;

  /**
   * With {@code everyKind}, the mix outlasts {@code time} until it has injected each kind or found
   * a violation.
   */
  FaultMix(
      Path directory,
      long seed,
      Duration time,
      List<Fault> kinds,
      boolean everyKind,
      Consumer<String> out) {
    this.directory = directory;
    this.seed = seed;
    this.time = time;
    this.kinds = kinds;
    this.required = everyKind ? kinds : List.of();
    this.out = out;
    this.order = new Random(seed);
    this.details = new Random(~seed);
  }

  /** Returns the violations, with a one-way delay of {@code distanceMillis} between the nodes. */
  List<String> play(int distanceMillis) throws IOException, InterruptedException {
    end = System.nanoTime() + time.toNanos();
    out.accept("fault mix: seed " + seed + ", " + time + ", files in " + directory);
    // Flight Recorder costs each start of a node about a second of CPU, so a short mix goes
    // without.
    String options = time.toMinutes() >= 2 ? EventLoopAgent.install(directory) : "";
    if (distanceMillis > 0) {
      options += " " + Overlaps.JVM_OPTION;
    }
    try (var volumes =
            kinds.stream().anyMatch(Fault::needsVolumes) ? Volumes.mount(directory) : null;
        var cluster = FaultCluster.start(directory, options, volumes)) {
      cluster.net().distance(distanceMillis);
      while (goesOn()) {
        play(cluster);
      }
    }
    note(episodes, EventLoopAgent.findings(directory));
    if (violations.isEmpty()) {
      note(episodes, missing().distinct().map(this::describeMissing).toList());
    }
    out.accept(summary());
    return violations;
  }

  private boolean goesOn() {
    return System.nanoTime() - end < 0
        || (!pending().isEmpty() && violations.isEmpty())
        || (faults() < LEAST && episodes < MOST_SHORT && violations.isEmpty());
  }

  private Stream<Fault> missing() {
    return required.stream().filter(kind -> !fired.containsKey(kind));
  }

  private List<Fault> pending() {
    return missing().filter(kind -> draws.getOrDefault(kind, 0) < MAX_DRAWS).toList();
  }

  private String describeMissing(Fault kind) {
    var reasons = voids.stream().filter(each -> each.startsWith(kind + ":")).distinct().toList();
    return kind + " was never injected" + (reasons.isEmpty() ? "" : ": " + reasons);
  }

  /**
   * Each kind in turn, in an order set by the seed, so that a short mix covers as many as possible.
   */
  private Fault next() {
    if (bag.isEmpty()) {
      bag.addAll(pending().isEmpty() ? kinds : pending());
      Collections.shuffle(bag, order);
    }
    Fault kind = bag.remove(bag.size() - 1);
    draws.merge(kind, 1, Integer::sum);
    return kind;
  }

  private void play(FaultCluster cluster) throws InterruptedException {
    int number = ++episodes;
    var random = new Random(details.nextLong());
    Episode episode;
    try {
      episode = new Episode(cluster, number, random.nextLong());
    } catch (IOException stuck) {
      // Each step was retried for a minute, which no election explains.
      var found = new ArrayList<>(List.of("could not begin: " + stuck.getMessage()));
      found.addAll(cluster.restore());
      note(number, found);
      return;
    }
    episode.begin();
    var found = new ArrayList<String>();
    var injected = new ArrayList<List<Fault>>();
    do {
      var faults = new InjectedFaults(cluster, random);
      try (var bystanders = Bystanders.start(cluster, 1, Duration.ZERO)) {
        play(faults, random);
        if (Fault.leaveAMajority(faults.kinds())) {
          bystanders.losses().forEach(loss -> found.add(faults.kinds() + ": " + loss));
        }
      } catch (IOException stuck) {
        found.add(String.valueOf(stuck.getMessage()));
      }
      injected.add(faults.kinds());
      note(faults);
      found.addAll(faults.violations());
      found.addAll(episode.settle());
    } while (injected.size() < ONE_AFTER_ANOTHER && found.isEmpty() && goesOn());
    try {
      found.addAll(episode.end());
    } catch (IOException stuck) {
      found.add("could not be read: " + stuck.getMessage());
    }
    tell(number, injected, episode, found.size());
    note(number, found);
  }

  /** Runs load, injects one fault or two overlapping ones, and heals them. */
  private void play(InjectedFaults faults, Random random) throws InterruptedException {
    TimeUnit.MILLISECONDS.sleep(1_000); // load before the fault
    Fault first = next();
    faults.add(first);
    for (int more = 1; more < kinds.size() && faults.areAllVoid(); more++) {
      Fault failed = first;
      first = next();
      if (first == failed) {
        TimeUnit.SECONDS.sleep(3); // until an election that prevented it has ended
      }
      faults.add(first);
    }
    if (first.leavesProcessesAlone() && random.nextInt(4) > 0) {
      TimeUnit.MILLISECONDS.sleep(500); // the second fault begins during the first
      faults.add(random.nextBoolean() ? Fault.KILL : Fault.PAUSE);
    }
    TimeUnit.MILLISECONDS.sleep(1_500 + random.nextInt(4_000)); // the faults are active
    if (Fault.leaveAMajority(faults.kinds()) && time.toMinutes() >= 2 && random.nextBoolean()) {
      TimeUnit.SECONDS.sleep(8); // until a lease that is not renewed has ended
    }
    faults.heal();
  }

  private void note(InjectedFaults faults) {
    faults.kinds().forEach(fault -> fired.merge(fault, 1, Integer::sum));
    faults.voids().forEach(each -> out.accept("  void: " + each));
    voids.addAll(faults.voids());
  }

  private void tell(int number, List<List<Fault>> injected, Episode episode, int violated) {
    long outage = episode.longestOutageMillis();
    longestOutage = Math.max(longestOutage, outage);
    episode.outcomes().forEach((outcome, count) -> outcomes.merge(outcome, count, Long::sum));
    out.accept(
        "episode %d, %s: %d calls, %s, no acknowledged write for %d ms, %s"
            .formatted(
                number,
                injected,
                episode.history().size(),
                episode.outcomes(),
                outage,
                violated == 0 ? "nothing wrong" : violated + " VIOLATIONS"));
  }

  private void note(int number, List<String> found) {
    for (String each : found) {
      String line = "episode " + number + ": " + each;
      out.accept("  " + line);
      violations.add("seed " + seed + ", " + line);
    }
  }

  private String summary() {
    long calls = outcomes.values().stream().mapToLong(Long::longValue).sum();
    return "seed %d: %d episodes, %d faults %s, %d void; %d calls, %s (%.2f %% unknown); longest without an acknowledged write %d ms; %d violations"
        .formatted(
            seed,
            episodes,
            faults(),
            fired,
            voids.size(),
            calls,
            outcomes,
            100.0 * outcomes.getOrDefault(Outcome.UNKNOWN, 0L) / Math.max(1, calls),
            longestOutage,
            violations.size());
  }

  int faults() {
    return fired.values().stream().mapToInt(Integer::intValue).sum();
  }
}

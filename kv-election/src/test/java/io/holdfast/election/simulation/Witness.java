package io.holdfast.election.simulation;

import io.holdfast.election.Elections;
import io.holdfast.election.Leadership;
import io.holdfast.election.Revocation;
import io.holdfast.kv.Entry;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.EntryHeader;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.engine.table.StoreView;
import io.holdfast.simulation.LogObserver;
import io.holdfast.simulation.SimulatedWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Checks a schedule against the log and the candidates' notifications. */
final class Witness implements LogObserver {
  private final SimulatedWorld world;
  private final List<Candidate> candidates = new ArrayList<>();
  private final Map<FencingToken, String> leaders = new HashMap<>();
  private final List<String> violations = new ArrayList<>();
  private long seen;
  private long losses;

  Witness(SimulatedWorld world) {
    this.world = world;
    world.server().observe(this);
  }

  void add(Candidate candidate) {
    candidates.add(candidate);
  }

  List<String> violations() {
    return List.copyOf(violations);
  }

  long terms() {
    return leaders.size();
  }

  long losses() {
    return losses;
  }

  void violation(String what) {
    world.trace().add("CHECKER", () -> what);
    violations.add("at " + world.time().elapsed() + ": " + what);
  }

  /**
   * When a leader is elected, no process that could know that its term has ended is still working.
   */
  @Override
  public void applied(EntryHeader header, Command command, Outcome outcome, StoreView after) {
    var bucket = after.bucket(Elections.BUCKET);
    if (bucket == null) {
      return;
    }
    for (Entry entry = bucket.next(seen + 1, "lock." + Candidate.OFFICE);
        entry != null;
        entry = bucket.next(entry.revision() + 1, "lock." + Candidate.OFFICE)) {
      if (!entry.isMarker() && entry.headers().first("Lock-Grant").isEmpty()) {
        granted(entry.token());
      }
    }
    seen = bucket.lastRevision();
  }

  private void granted(FencingToken epoch) {
    world.trace().add("LOG", () -> "epoch " + epoch + " begins");
    Duration now = world.time().elapsed();
    for (var candidate : candidates) {
      Leadership working = candidate.working(now);
      if (working != null && !working.epoch().equals(epoch)) {
        violation(
            candidate.name()
                + " still works in epoch "
                + working.epoch()
                + " as "
                + epoch
                + " begins");
      }
    }
  }

  void elected(Candidate candidate, @Nullable Leadership before, Leadership term) {
    world.trace().add(candidate.name(), () -> "LEADS in epoch " + term.epoch());
    if (before != null) {
      violation(candidate.name() + " is elected again without a revocation of " + before.epoch());
    }
    String other = leaders.put(term.epoch(), candidate.name());
    if (other != null) {
      violation("epoch " + term.epoch() + " has two leaders: " + other + ", " + candidate.name());
    }
  }

  @SuppressWarnings("ReferenceEquality")
  void revoked(
      Candidate candidate, @Nullable Leadership before, Leadership term, Revocation reason) {
    world.trace().add(candidate.name(), () -> "ENDS epoch " + term.epoch() + ": " + reason);
    if (before != term) {
      violation(
          candidate.name() + " is revoked in epoch " + term.epoch() + ", which it was not in");
    }
    if (term.isLeader()) {
      violation(candidate.name() + " may go on in epoch " + term.epoch() + " after its revocation");
    }
    if (reason instanceof Revocation.Lost) {
      losses++;
    }
  }
}

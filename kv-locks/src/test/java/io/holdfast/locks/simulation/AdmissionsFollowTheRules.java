package io.holdfast.locks.simulation;

import io.holdfast.locks.simulation.SharedTable.Place;
import io.holdfast.locks.simulation.SharedTable.Standing;
import java.util.Comparator;

/**
 * Checks each admission. A writer needs no holders, a reader needs no writer, and a permit must be
 * free. Only readers and preferred writers overtake waiters, and only waiting readers. Ended
 * sessions neither hold nor wait.
 */
final class AdmissionsFollowTheRules implements SharedChecker {
  private final Violations violations;

  AdmissionsFollowTheRules(Violations violations) {
    this.violations = violations;
  }

  @Override
  public void admitted(Place holder, Standing before, SharedTable table) {
    if (!table.isAlive(holder.lease()) || !holder.owned()) {
      violations.add("SESSION", holder + " is not kept by a living session");
    }
    // A writer that is about to be released may have downgraded to a reader.
    boolean downgrade =
        !holder.writes()
            && before.holders().stream()
                .anyMatch(other -> other.writes() && other.lease().equals(holder.lease()));
    if (downgrade) {
      return;
    }
    boolean excluded =
        before.holders().stream().anyMatch(other -> other.writes() || holder.writes());
    if (excluded) {
      violations.add("EXCLUSION", holder + " was admitted beside " + before.holders());
    }
    if (before.holders().size() >= before.permits()) {
      violations.add(
          "PERMITS", holder + " is one more than " + before.permits() + ": " + before.holders());
    }
    boolean writersFirst = before.name().startsWith(Discipline.WRITERS_FIRST);
    boolean reads = holder.key().contains(".held.reader.");
    before.tickets().stream()
        .filter(
            ticket -> !reads || ticket.waitsToWrite() || ticket.attempt().equals(holder.attempt()))
        .filter(ticket -> ticket.waitsToWrite() || !(writersFirst && holder.writes()))
        .min(
            Comparator.comparing((Place ticket) -> !(writersFirst && ticket.waitsToWrite()))
                .thenComparing(Place::token))
        .filter(first -> !first.attempt().equals(holder.attempt()))
        .ifPresent(first -> violations.add("ORDER", holder + " has passed " + first));
  }

  @Override
  public void settled(SharedTable after) {
    for (var standing : after.standings()) {
      standing.holders().forEach(holder -> checkAlive(holder, after));
      standing.tickets().forEach(ticket -> checkAlive(ticket, after));
    }
  }

  private void checkAlive(Place place, SharedTable after) {
    if (!after.isAlive(place.lease())) {
      violations.add("SESSION", place + " has outlived its session");
    }
  }
}

package io.holdfast.election.simulation;

import io.holdfast.election.Candidacy;
import io.holdfast.election.Elections;
import io.holdfast.election.Leadership;
import io.holdfast.election.Revocation;
import io.holdfast.election.TermListener;
import io.holdfast.kv.Bytes;
import io.holdfast.locks.LocksOptions;
import io.holdfast.simulation.SimulatedClient;
import java.time.Duration;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** A process that campaigns, and works from its election until its revocation. */
final class Candidate implements TermListener {
  static final String OFFICE = "office";

  private final SimulatedClient process;
  private final Witness witness;
  private final Elections elections;
  private Candidacy candidacy;
  private @Nullable Leadership working;
  private Duration resumed = Duration.ofNanos(-1);

  Candidate(SimulatedClient process, Scenario scenario, SplittableRandom random, Witness witness) {
    this.process = process;
    this.witness = witness;
    this.elections =
        Elections.on(
            process.store(),
            LocksOptions.on(process.scheduler())
                .bucket(Elections.BUCKET)
                .owner(process.name())
                .leaseTtl(scenario.leaseTtl())
                .random(random));
    witness.add(this);
    this.candidacy = stand();
  }

  private Candidacy stand() {
    return elections.election(OFFICE).startCandidacy(Bytes.utf8(process.name()), this);
  }

  String name() {
    return process.name();
  }

  SimulatedClient process() {
    return process;
  }

  Elections elections() {
    return elections;
  }

  Candidacy candidacy() {
    return candidacy;
  }

  /** Closes the candidacy and campaigns again at once, while the old one may still lead. */
  void standAnew() {
    var _ = candidacy.closeAsync();
    candidacy = stand();
  }

  void stall() {
    process.scheduler().pause();
  }

  void goOn(Duration now) {
    if (!process.scheduler().running()) {
      resumed = now;
    }
    process.scheduler().resume();
  }

  boolean leads() {
    return candidacy.term().filter(Leadership::isLeader).isPresent();
  }

  /**
   * Returns the term that is still working at {@code now}, although nothing delayed its revocation.
   */
  @Nullable Leadership working(Duration now) {
    return process.scheduler().running() && !resumed.equals(now) ? working : null;
  }

  @Override
  public void onElected(Leadership term) {
    witness.elected(this, working, term);
    working = term;
  }

  @Override
  public void onRevoked(Leadership term, Revocation reason) {
    witness.revoked(this, working, term, reason);
    working = null;
  }
}

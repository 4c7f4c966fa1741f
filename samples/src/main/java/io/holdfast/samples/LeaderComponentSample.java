package io.holdfast.samples;

import io.holdfast.election.Candidacy;
import io.holdfast.election.Elections;
import io.holdfast.election.LeaderTask;
import io.holdfast.election.Leadership;
import io.holdfast.election.Revocation;
import io.holdfast.election.RunPolicy;
import io.holdfast.election.TermListener;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.FencingToken;
import io.holdfast.node.HoldfastNode;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** Ties a component and a listener to leadership, and pauses and resumes a candidacy. */
public final class LeaderComponentSample {
  private final BlockingQueue<String> said = new LinkedBlockingQueue<>();

  private LeaderComponentSample() {}

  /** Runs the sample. */
  public static void main(String[] args) throws InterruptedException {
    try (var node = HoldfastNode.builder().memory().start();
        var elections = Elections.on(node.store())) {
      var sample = new LeaderComponentSample();
      System.out.println(sample.component(elections));
      System.out.println(sample.listener(elections));
    }
  }

  /** Starts a component in each term and closes it at the end. */
  String component(Elections elections) throws InterruptedException {
    LeaderTask server = LeaderTask.component(term -> new Importer(term.epoch(), said));
    try (Candidacy candidacy =
        elections
            .election("importer")
            .runWhileLeader(
                Bytes.utf8("host-1:8080"),
                server,
                RunPolicy.DEFAULT.whenFailed(RunPolicy.Then.RUN_AGAIN))) {
      String started = said.take();
      candidacy.pause(); // Lets another instance lead, for example during a deployment.
      String stopped = said.take();
      candidacy.resume();
      return started + ", " + stopped + ", " + said.take();
    }
  }

  /** Receives a callback when each term starts and ends. */
  String listener(Elections elections) throws InterruptedException {
    var listener =
        new TermListener() {
          @Override
          public void onElected(Leadership term) {
            said.add("leads");
          }

          @Override
          public void onRevoked(Leadership term, Revocation reason) {
            said.add("stops: " + reason);
          }
        };
    said.clear();
    try (Candidacy candidacy =
        elections.election("scheduler").startCandidacy(Bytes.utf8("host-1:8080"), listener)) {
      String leads = said.take();
      candidacy.resign();
      return leads + ", " + said.take();
    }
  }

  /** A component that runs from construction until it is closed. */
  private static final class Importer implements AutoCloseable {
    private final BlockingQueue<String> said;

    /** Starts the importer. A real one would send {@code epoch} with every write. */
    Importer(FencingToken epoch, BlockingQueue<String> said) {
      this.said = said;
      said.add("imports in epoch " + epoch);
    }

    @Override
    public void close() {
      said.add("stopped");
    }
  }
}

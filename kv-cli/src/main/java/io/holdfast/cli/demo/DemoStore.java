package io.holdfast.cli.demo;

import java.io.IOException;

/** The server or cluster that the demo uses and crashes. Confined to the demo's main thread. */
interface DemoStore {
  /** Returns the client URL. */
  String url();

  /** Describes the store for the demo's output. */
  String description();

  /** Returns the number of crashes per run. */
  int plannedCrashes();

  /** Returns whether the store has recovered from the last crash. */
  boolean isRecovered() throws IOException;

  /** Kills and restarts a server. Returns the time after which a grant proves recovery. */
  long crashAndRestart(DemoView view) throws IOException, InterruptedException;
}

package io.holdfast.schedule.internal.model;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** What a framework needs to fit the jobs into its application's life cycle. */
public interface LocalJobs {
  /** Returns a stage that completes when this process has added its first job. */
  CompletionStage<Void> firstJob();

  /** Makes a later {@code start} only define the jobs, and leave the campaign to an executor. */
  void campaignThrough(Executor whenReady);
}

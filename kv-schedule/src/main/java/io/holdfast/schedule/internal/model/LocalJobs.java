package io.holdfast.schedule.internal.model;

import java.util.concurrent.CompletionStage;

/** Reports when a scheduler that was started without jobs gets one. */
public interface LocalJobs {
  /** Returns a stage that completes when this process has added its first job. */
  CompletionStage<Void> firstJob();
}

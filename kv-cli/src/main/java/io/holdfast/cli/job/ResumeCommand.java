package io.holdfast.cli.job;

import io.holdfast.schedule.Jobs;
import picocli.CommandLine.Command;

/** Resumes a paused job. */
@Command(
    name = "resume",
    mixinStandardHelpOptions = true,
    description = "Resume a paused job from its next tick.")
final class ResumeCommand extends NamedJobCommand {
  @Override
  void with(Jobs jobs) throws InterruptedException {
    jobs.resume(name());
    printDone("resumes at its next tick", "paused", false);
  }
}

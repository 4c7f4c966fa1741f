package io.holdfast.cli.admin;

import io.holdfast.cli.support.Confirmation;
import io.holdfast.raft.Recovery;
import io.holdfast.raft.RecoveryReport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Creates a data directory from a backup. */
@Command(
    name = "restore",
    description = "Create a data directory from a backup.",
    footer =
        "%nStop all nodes of the old store first. DIR must be new or empty. Start it standalone,"
            + " or as the first node of a cluster whose other nodes have empty directories and"
            + " --new-cluster. All locks are released, and fencing tokens keep growing.")
public final class RestoreCommand extends RebuildCommand {
  @Parameters(paramLabel = "FILE", description = "File written by 'holdfast backup'.")
  private Path file;

  @Mixin private Confirmation confirmation;

  @Override
  Optional<RecoveryReport> run(Recovery recovery, ProgressBar progress) throws IOException {
    return Optional.of(
        recovery.restore(
            file,
            data,
            report -> longDelayWarning(report).ifPresent(warning -> confirm(warning, progress))));
  }

  private void confirm(String warning, ProgressBar progress) {
    progress.clear();
    spec.commandLine().getErr().println("holdfast: " + warning);
    spec.commandLine().getErr().flush();
    confirmation.ask("Restore with this delay?");
  }
}

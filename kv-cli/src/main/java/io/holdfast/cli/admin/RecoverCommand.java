package io.holdfast.cli.admin;

import io.holdfast.raft.Recovery;
import io.holdfast.raft.RecoveryReport;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Turns one node's directory into a new store. */
@Command(
    name = "recover",
    description = "Turn a surviving or copied data directory into a new cluster.",
    footer =
        "%nUse this after a majority of the nodes is lost for good. Stop all nodes first, and"
            + " recover only one directory. Then start it as before, and the other nodes with"
            + " empty directories and --new-cluster. If interrupted, run the command again.")
public final class RecoverCommand extends RebuildCommand {
  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean yes;

  @Override
  Optional<RecoveryReport> run(Recovery recovery, ProgressBar progress) throws IOException {
    try {
      return recovery.recover(
          data,
          report -> {
            progress.clear();
            longDelayWarning(report)
                .ifPresent(warning -> spec.commandLine().getErr().println("holdfast: " + warning));
            if (!yes) {
              confirm(report);
            }
          });
    } catch (OutOfMemoryError e) {
      throw new IOException(
          "its data does not fit in the heap; set the server's -Xmx in HOLDFAST_JAVA_OPTS", e);
    }
  }

  private void confirm(RecoveryReport report) {
    PrintWriter err = spec.commandLine().getErr();
    err.print(
        """
        %s holds %s buckets with %s entries, last written at %s.
          - Later writes, which only other nodes had, will be lost.
          - Its last writes may include some that were never acknowledged.
          - All locks will be released.
          - The old cluster's other nodes will be refused. They must stay stopped.
        Turn this directory into a new cluster? [y/N] \
        """
            .formatted(data, report.buckets(), report.entries(), report.lastWrite()));
    err.flush();
    try {
      String answer =
          new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).readLine();
      if (answer == null || !answer.strip().matches("(?i)y|yes")) {
        throw new CancellationException(
            "not confirmed, so nothing was changed; scripts can pass --yes");
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the confirmation: pass --yes", e);
    }
  }
}

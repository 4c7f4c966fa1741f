package io.holdfast.cli.admin;

import io.holdfast.cli.support.ClientOptions;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.cli.support.Fields;
import io.holdfast.cli.support.Json;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.raft.internal.storage.PlainReason;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Downloads a backup. */
@Command(
    name = "backup",
    description = "Save a consistent copy of a running server or cluster.",
    footer =
        "%nThe file contains every bucket, unencrypted. A restricted user needs permission"
            + " to publish to $HOLDFAST.API.ADMIN.BACKUP.")
public final class BackupCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ClientOptions client;

  @Parameters(paramLabel = "FILE", description = "File to create; must not exist.")
  private Path file;

  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  @Override
  public Integer call() throws IOException, InterruptedException {
    long bytes;
    try (var scheduler = ThreadScheduler.create("holdfast-client");
        var admin = client.cluster(scheduler);
        var progress = new ProgressBar("Backing up", spec.commandLine().getErr())) {
      bytes = admin.backup(file, progress);
    } catch (IOException e) {
      throw new IOException(
          "cannot write backup %s: %s; check the directory and its free space"
              .formatted(file, PlainReason.of(e)),
          e);
    }
    var fields = Fields.of("file", file.toString()).and("bytes", bytes);
    spec.commandLine()
        .getOut()
        .println(json ? Json.line(fields) : "saved " + bytes + " bytes to " + file);
    return ExitCode.DONE;
  }
}

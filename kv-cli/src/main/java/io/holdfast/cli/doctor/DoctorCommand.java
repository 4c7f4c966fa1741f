package io.holdfast.cli.doctor;

import io.holdfast.cli.support.DirectoryConverter;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.cli.support.Json;
import io.holdfast.net.server.internal.jetstream.consumer.ConsumerFile;
import io.holdfast.raft.internal.storage.DataDirectory;
import io.holdfast.raft.internal.storage.DirectoryReport;
import io.holdfast.raft.internal.storage.Finding;
import io.holdfast.raft.internal.storage.PlainReason;
import io.holdfast.raft.internal.storage.check.Examination;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Examines the data directory of a server that is not running. */
@Command(
    name = "doctor",
    description = "Check the data directory of a stopped server, without modifying it.",
    footer = "%nExits with 0 if a server can start on the directory, otherwise 7.")
public final class DoctorCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Parameters(
      paramLabel = "DIR",
      arity = "0..1",
      converter = DirectoryConverter.class,
      defaultValue = "${env:HOLDFAST_DATA:-holdfast-data}",
      description = "Data directory (default: HOLDFAST_DATA, or holdfast-data).")
  private Path directory = Path.of("holdfast-data");

  @Option(names = "--json", description = "Print one JSON object.")
  private boolean json;

  @Override
  public Integer call() {
    if (!Files.isDirectory(directory)) {
      throw new ParameterException(
          spec.commandLine(),
          directory + " is not a directory: specify the server's data directory");
    }
    DirectoryReport report = checkConsumers(Examination.of(directory));
    var out = spec.commandLine().getOut();
    if (json) {
      out.println(Json.line(DoctorJson.of(report)));
    } else {
      DoctorView.lines(report).forEach(out::println);
    }
    return report.healthy() ? ExitCode.DONE : ExitCode.LOCAL_FAULT;
  }

  /** The storage does not know the format of the server's file. */
  private DirectoryReport checkConsumers(DirectoryReport report) {
    Path file = DataDirectory.serverFolder(directory).resolve("consumers");
    String found;
    try {
      int lines = new ConsumerFile(file).countUnreadable();
      if (lines == 0) {
        return report;
      }
      found = "truncated or corrupt lines: " + lines;
    } catch (IOException e) {
      found = PlainReason.of(e);
    }
    return withFinding(
        report,
        Finding.harmless(
            file,
            0,
            "%s (%s); NATS consumers resume earlier, or their clients must recreate them"
                .formatted(Examination.IGNORED, found)));
  }

  private static DirectoryReport withFinding(DirectoryReport report, Finding finding) {
    return new DirectoryReport(
        report.root(),
        report.identity(),
        report.member(),
        report.vote(),
        report.log(),
        report.segments(),
        report.snapshots(),
        Stream.concat(report.findings().stream(), Stream.of(finding)).toList());
  }
}

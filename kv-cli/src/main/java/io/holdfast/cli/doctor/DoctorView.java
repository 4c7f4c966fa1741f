package io.holdfast.cli.doctor;

import io.holdfast.raft.internal.storage.DirectoryReport;
import io.holdfast.raft.internal.storage.DirectoryReport.SegmentReport;
import io.holdfast.raft.internal.storage.Finding.Severity;
import io.holdfast.raft.internal.storage.check.Examination;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Formats a directory report as text: contents, problems and recovery steps. */
final class DoctorView {
  private static final List<String> AFTER_DAMAGE =
      List.of(
          "How to recover:",
          "  Data is corrupt or missing. The server refuses to start because it may have"
              + " lost acknowledged writes.",
          "  1. Save a copy of the directory, and check the disk (kernel log, self-test).",
          "  2. Restore a backup with 'holdfast restore', or run 'holdfast recover' on an"
              + " older copy",
          "     of the directory. Writes made after the backup are lost.",
          "  3. Without a backup, start over with an empty directory. A single node has"
              + " no peer to heal from.");
  private static final List<String> AFTER_DAMAGE_IN_A_CLUSTER =
      List.of(
          "How to recover:",
          "  Data is corrupt or missing. This node refuses to serve or vote because it"
              + " may have lost acknowledged writes.",
          "  1. Save a copy of the directory, and check the disk (kernel log, self-test).",
          "  2. Run 'holdfast cluster heal NODE --url URL' against a running node to get"
              + " a join token.",
          "  3. Start the node on an empty directory with --node NODE --join TOKEN to"
              + " copy the data from the leader.",
          "  Never start a node on an old copy: it would forget its later Raft votes. If"
              + " a majority is damaged, run 'holdfast recover' on a healthy node.");
  private static final List<String> AFTER_REFUSAL =
      List.of(
          "How to recover:",
          "  Nothing is damaged. Use a release that supports this format, or move"
              + " unrelated files out of the directory.");

  private DoctorView() {}

  static List<String> lines(DirectoryReport report) {
    var lines = new ArrayList<String>();
    lines.add("data directory " + report.root().toAbsolutePath());
    lines.add("  identity   " + identity(report));
    lines.add(
        "  vote       "
            + report
                .vote()
                .map(vote ->
                    "term %s, voted for %s"
                        .formatted(
                            vote.term(), vote.votedFor().isEmpty() ? "nobody" : vote.votedFor()))
                .orElse("missing or unreadable"));
    lines.add(
        "  log        "
            + report
                .log()
                .map(log -> records(log.first(), log.last()))
                .orElse("missing or not fully readable"));
    report.segments().forEach(each -> lines.add("    " + segment(report.root(), each)));
    lines.add("  snapshots  " + (report.snapshots().isEmpty() ? "none" : ""));
    for (var each : report.snapshots()) {
      lines.add(
          "    %s: up to record %s of term %s, %s bytes, format %s"
              .formatted(
                  shortened(report.root(), each.file()),
                  each.lastRecord(),
                  each.term(),
                  each.bytes(),
                  each.format()));
    }
    findings(report, lines);
    return lines;
  }

  private static String identity(DirectoryReport report) {
    return report
        .identity()
        .map(identity ->
            "%s of cluster %s, incarnation %s, %s"
                .formatted(
                    identity.nodeId(),
                    identity.clusterId(),
                    identity.incarnation(),
                    report.member() ? "has been a member" : "has never been a member"))
        .orElse("missing or unreadable");
  }

  private static String segment(Path root, SegmentReport each) {
    return "%s: %s, %s of %s bytes used, format %s%s"
        .formatted(
            shortened(root, each.file()),
            each.firstRecord() == 0
                ? "no live records"
                : records(each.firstRecord(), each.lastRecord()),
            each.usedBytes(),
            each.bytes(),
            each.format(),
            each.sealed() ? ", sealed" : "");
  }

  private static String records(long first, long last) {
    return first > last
        ? "empty, next record is " + first
        : "records %s to %s".formatted(first, last);
  }

  private static void findings(DirectoryReport report, List<String> lines) {
    for (var each : report.findings()) {
      lines.add(
          "%s: %s, offset %s: %s"
              .formatted(
                  label(each.severity()),
                  shortened(report.root(), each.file()),
                  each.offset(),
                  each.what()));
    }
    boolean ignored =
        report.findings().stream().anyMatch(each -> each.what().startsWith(Examination.IGNORED));
    if (report.healthy() && ignored) {
      lines.add("healthy: the data is intact, but see the damaged files above");
    } else if (report.healthy()) {
      lines.add(
          report.identity().isEmpty()
              ? "healthy: the directory is unused, so a server would create a new store here"
              : "healthy: every byte of every file was verified");
    } else {
      boolean damaged =
          report.findings().stream().anyMatch(each -> each.severity() == Severity.DAMAGE);
      lines.addAll(
          damaged ? report.ofCluster() ? AFTER_DAMAGE_IN_A_CLUSTER : AFTER_DAMAGE : AFTER_REFUSAL);
    }
  }

  private static String label(Severity severity) {
    return switch (severity) {
      case HARMLESS -> "harmless";
      case REFUSED -> "refused";
      case DAMAGE -> "DAMAGED";
    };
  }

  private static Path shortened(Path root, Path file) {
    return file.equals(root) ? file : root.relativize(file);
  }
}

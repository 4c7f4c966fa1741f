package io.holdfast.cli.doctor;

import io.holdfast.cli.support.Fields;
import io.holdfast.raft.internal.storage.DirectoryReport;
import io.holdfast.raft.internal.storage.DirectoryReport.SegmentReport;
import io.holdfast.raft.internal.storage.DirectoryReport.SnapshotReport;
import io.holdfast.raft.internal.storage.Finding;
import java.util.Locale;
import java.util.Map;

/** Formats a directory report as JSON, omitting parts that could not be read. */
final class DoctorJson {
  private DoctorJson() {}

  static Map<String, Object> of(DirectoryReport report) {
    var all = new Fields();
    all.put("directory", report.root().toString());
    all.put("healthy", report.healthy());
    all.put("member", report.member());
    report
        .identity()
        .ifPresent(identity -> {
          all.put("cluster", identity.clusterId());
          all.put("node", identity.nodeId());
          all.put("incarnation", identity.incarnation());
        });
    report
        .vote()
        .ifPresent(vote -> all.put("vote", Map.of("term", vote.term(), "for", vote.votedFor())));
    report.log().ifPresent(log -> all.put("log", Map.of("first", log.first(), "last", log.last())));
    all.put("segments", report.segments().stream().map(DoctorJson::of).toList());
    all.put("snapshots", report.snapshots().stream().map(DoctorJson::of).toList());
    all.put("findings", report.findings().stream().map(DoctorJson::of).toList());
    return all;
  }

  private static Map<String, Object> of(SegmentReport segment) {
    return Fields.of("file", segment.file().toString())
        .and("format", segment.format())
        .and("bytes", segment.bytes())
        .and("used", segment.usedBytes())
        .and("first", segment.firstRecord())
        .and("last", segment.lastRecord())
        .and("sealed", segment.sealed());
  }

  private static Map<String, Object> of(SnapshotReport snapshot) {
    return Fields.of("file", snapshot.file().toString())
        .and("format", snapshot.format())
        .and("bytes", snapshot.bytes())
        .and("last", snapshot.lastRecord())
        .and("term", snapshot.term());
  }

  private static Map<String, Object> of(Finding finding) {
    return Fields.of("severity", finding.severity().name().toLowerCase(Locale.ROOT))
        .and("file", finding.file().toString())
        .and("offset", finding.offset())
        .and("what", finding.what());
  }
}

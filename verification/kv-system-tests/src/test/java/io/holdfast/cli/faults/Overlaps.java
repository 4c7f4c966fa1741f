package io.holdfast.cli.faults;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** The batches that the nodes of a {@link FaultCluster} have overlapped so far. */
record Overlaps(long batches) {
  /** Makes a node log the counts. */
  static final String JVM_OPTION =
      "-Dorg.slf4j.simpleLogger.log.io.holdfast.raft.internal.engine.Overlap=debug";

  static Overlaps loggedIn(Path directory) throws IOException {
    var logs = new StringBuilder();
    for (int node = 1; node <= FaultCluster.NODES; node++) {
      logs.append(
          Files.readString(directory.resolve("n" + node + ".err"), StandardCharsets.ISO_8859_1));
    }
    return new Overlaps(sum(logs));
  }

  private static long sum(CharSequence logs) {
    return Pattern.compile("Overlapped (\\d+) more batches")
        .matcher(logs)
        .results()
        .mapToLong(line -> Long.parseLong(line.group(1)))
        .sum();
  }

  boolean exceed(Overlaps earlier) {
    return batches > earlier.batches;
  }
}

package io.holdfast.cli.cluster.local;

import io.holdfast.cli.support.DirectoryConverter;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The directory and output options of local cluster commands. */
final class DirectoryOption {
  @Option(
      names = "--dir",
      paramLabel = "DIR",
      required = true,
      converter = DirectoryConverter.class,
      description = "Cluster directory, which holds the nodes' data, logs and PID files.")
  private Path directory = Path.of("");

  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  Path directory() {
    return directory.toAbsolutePath().normalize();
  }

  boolean json() {
    return json;
  }
}

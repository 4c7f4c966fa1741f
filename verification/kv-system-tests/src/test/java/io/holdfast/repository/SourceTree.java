package io.holdfast.repository;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Lists the repository's files without entering directories that change during a build. */
final class SourceTree {
  private static final Set<String> GENERATED = Set.of(".git", "node_modules", "target");

  private SourceTree() {}

  static List<Path> files(Path directory) throws IOException {
    var files = new ArrayList<Path>();
    try (var entries = Files.newDirectoryStream(directory)) {
      for (Path entry : entries) {
        if (!Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
          files.add(entry);
        } else if (!GENERATED.contains(entry.getFileName().toString())) {
          files.addAll(files(entry));
        }
      }
    }
    return files;
  }
}

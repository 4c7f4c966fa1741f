package io.holdfast.samples;

import io.holdfast.locks.Hold;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.Optional;

/**
 * Fences a report in a shared directory. A file system cannot reject a stale writer, so each holder
 * writes a file named after its token and readers use the highest.
 *
 * @param folder a directory used only for this report
 */
record ReportFolder(Path folder) {
  /** Writes this holder's version of the report atomically. */
  void write(String report, Hold held) throws IOException {
    Path draft = Files.createTempFile(folder, "report", ".draft");
    Files.writeString(draft, report);
    Files.move(draft, folder.resolve(held.token() + ".txt"), StandardCopyOption.ATOMIC_MOVE);
  }

  /** Returns the latest holder's report. File names sort in token order. */
  Optional<Path> newest() throws IOException {
    try (var files = Files.list(folder)) {
      return files
          .filter(file -> file.toString().endsWith(".txt"))
          .max(Comparator.comparing(Path::getFileName));
    }
  }
}

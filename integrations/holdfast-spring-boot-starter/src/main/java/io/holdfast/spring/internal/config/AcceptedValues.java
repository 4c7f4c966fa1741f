package io.holdfast.spring.internal.config;

import io.holdfast.kv.internal.logging.Log;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;

/** The last values that passed validation, in a file that only its owner can read. */
record AcceptedValues(Path file) {
  private static final Log log = Log.of(AcceptedValues.class);

  Optional<Map<String, Object>> read() {
    try (var in = Files.newInputStream(file)) {
      var saved = new Properties();
      saved.load(in);
      var values = new TreeMap<String, Object>();
      saved.forEach((key, value) -> values.put(key.toString(), value));
      return Optional.of(values);
    } catch (NoSuchFileException firstStart) {
      return Optional.empty();
    } catch (IOException | IllegalArgumentException e) {
      log.warn("Ignoring the unreadable last valid settings in {}: {}", file, e.toString());
      return Optional.empty();
    }
  }

  void write(Map<String, Object> values) {
    var saved = new Properties();
    saved.putAll(values);
    try {
      Path folder = Files.createDirectories(file.toAbsolutePath().resolveSibling(""));
      Path draft = Files.createTempFile(folder, file.getFileName() + ".", ".tmp");
      try {
        try (var out = Files.newOutputStream(draft, StandardOpenOption.SYNC)) {
          saved.store(out, null);
        }
        Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
      } finally {
        Files.deleteIfExists(draft);
      }
    } catch (IOException e) {
      log.warn("Cannot save the last valid settings to {}", file, e);
    }
  }
}

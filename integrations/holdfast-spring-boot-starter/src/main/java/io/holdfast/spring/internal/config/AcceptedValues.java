package io.holdfast.spring.internal.config;

import io.holdfast.config.internal.text.PropertiesText;
import io.holdfast.config.internal.view.DurableFile;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.logging.Log;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** The last values that passed validation, in order, in a file that only its owner can read. */
record AcceptedValues(Path file) {
  private static final Log log = Log.of(AcceptedValues.class);

  Optional<Map<String, Object>> read() {
    try (var lines = Files.lines(file, StandardCharsets.ISO_8859_1)) {
      var values = new LinkedHashMap<String, Object>();
      lines.forEach(line -> values.putAll(PropertiesText.read(file.toString(), line)));
      return Optional.of(values);
    } catch (NoSuchFileException firstStart) {
      return Optional.empty();
    } catch (IOException | UncheckedIOException | InvalidArgumentException e) {
      log.warn("Ignoring the unreadable last valid settings in {}: {}", file, e.toString());
      return Optional.empty();
    }
  }

  void write(Map<String, Object> values) {
    var texts = new LinkedHashMap<String, String>();
    values.forEach((key, value) -> texts.put(key, value.toString()));
    try {
      byte[] data = PropertiesText.ascii(texts).getBytes(StandardCharsets.US_ASCII);
      DurableFile.replace(file, data, Instant.now());
    } catch (IOException e) {
      log.warn("Cannot save the last valid settings to {}", file, e);
    }
  }
}

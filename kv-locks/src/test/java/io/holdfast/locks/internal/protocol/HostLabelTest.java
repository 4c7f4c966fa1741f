package io.holdfast.locks.internal.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostLabelTest {
  @Test
  void shouldUseTheFirstAvailableSourceOfTheHostName(@TempDir Path folder) throws IOException {
    var kernel = Files.writeString(folder.resolve("hostname"), "machine-7\n");

    assertEquals("pod-3", HostLabel.find(Map.of("HOSTNAME", "pod-3"), kernel));
    assertEquals("machine-7", HostLabel.find(Map.of("HOSTNAME", " "), kernel));
    assertEquals("unknown", HostLabel.find(Map.of(), folder.resolve("missing")));
    assertEquals(100, HostLabel.find(Map.of("COMPUTERNAME", "x".repeat(300)), kernel).length());
    assertFalse(HostLabel.HERE.isEmpty());
  }
}

package io.holdfast.net.server.internal.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("G35")
class DescriptorBudgetTest {
  @TempDir Path process = Path.of("");

  @ParameterizedTest
  @CsvSource({"1024, 750", "24, 1", "5144, 4096", "1048576, 4096", "unlimited, 4096"})
  void shouldReserveFileDescriptorsForTheStore(String limit, int expected) throws IOException {
    Files.writeString(
        process.resolve("limits"),
        "Max processes    100    100    processes\nMax open files    "
            + limit
            + "    9    files\n");
    Path open = Files.createDirectory(process.resolve("fd"));
    for (int i = 0; i < 24; i++) {
      Files.createFile(open.resolve(Integer.toString(i)));
    }

    assertEquals(expected, DescriptorBudget.connections(4096, process));
  }

  @Test
  void shouldKeepTheConfiguredLimitIfTheSystemLimitIsUnknown() {
    assertEquals(4096, DescriptorBudget.connections(4096, process));
  }
}

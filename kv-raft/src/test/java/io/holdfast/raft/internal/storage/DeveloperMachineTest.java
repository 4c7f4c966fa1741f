package io.holdfast.raft.internal.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DeveloperMachineTest {
  @TempDir Path root;

  @Test
  void shouldIgnoreDesktopMetadataFiles() throws IOException {
    var identity = new DataDirectory.Identity("c", "n", 0);
    DataDirectory.open(root, identity).close();
    for (String name : List.of(".DS_Store", "._log", "Thumbs.db", "desktop.ini")) {
      Files.createFile(root.resolve(name));
    }
    try (var reopened = DataDirectory.open(root, identity)) {
      assertEquals(identity, reopened.identity());
    }
    Files.createFile(root.resolve("notes.txt"));
    assertThrows(DirectoryRefusedException.class, () -> DataDirectory.open(root, identity));
  }

  /** Like Windows, a zip file system is not POSIX and cannot open a directory as a channel. */
  @Test
  void shouldSyncDirectoriesOnlyIfThePlatformSupportsIt() throws IOException {
    try (var zip = FileSystems.newFileSystem(root.resolve("disk.zip"), Map.of("create", "true"))) {
      Disk.real().createFolder(zip.getPath("/data/log"));
      assertEquals(List.of("log"), Disk.real().list(zip.getPath("/data")));
    }
    assertThrows(IOException.class, () -> Disk.real().syncFolder(root.resolve("missing")));
  }
}

package io.holdfast.raft.internal.storage;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class FileDiskTest {
  @TempDir Path folder = Path.of("");

  @Test
  void shouldCreateTwoFoldersAtOnceUnderAMissingParent() throws Exception {
    for (int round = 0; round < 20; round++) {
      Path parent = folder.resolve(round + "/a/b/c/data");
      var together = new CyclicBarrier(2);
      var other = new FutureTask<>(() -> create(together, parent.resolve("n1")));
      new Thread(other).start();

      assertTrue(create(together, parent.resolve("n2")));
      assertTrue(other.get());
    }
  }

  @Test
  void shouldNotTakeAFileForAFolder() throws IOException {
    Path file = Files.createFile(folder.resolve("data"));

    assertThrows(IOException.class, () -> Disk.real().createFolder(file));
  }

  private static boolean create(CyclicBarrier together, Path path) throws Exception {
    together.await();
    Disk.real().createFolder(path);
    return Files.isDirectory(path);
  }
}

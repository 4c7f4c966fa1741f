package io.holdfast.raft.internal.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeListFileTest {
  @TempDir Path folder;

  private NodeListFile open() {
    return new NodeListFile(folder, StorageScope.standalone());
  }

  @Test
  void shouldHoldOnlyTheLatestList() {
    assertFalse(open().holds("a"));
    open().store("a");
    open().store("b");

    assertFalse(open().holds("a"));
    assertTrue(open().holds("b"));
  }

  @Test
  void shouldReplaceADamagedFile() throws Exception {
    Files.writeString(folder.resolve("nodes"), "a");
    assertFalse(open().holds("a"));

    open().store("a");

    assertTrue(open().holds("a"));
  }

  @Test
  void shouldKeepTheOldListWithoutFailingOnAFullDisk() {
    open().store("a");
    var full =
        (Disk)
            Proxy.newProxyInstance(
                Disk.class.getClassLoader(),
                new Class<?>[] {Disk.class},
                (proxy, method, arguments) -> {
                  if (method.getName().equals("create")) {
                    throw new Disk.NoSpaceException("full", new IOException("full"));
                  }
                  return method.invoke(Disk.real(), arguments);
                });

    new NodeListFile(folder, StorageScope.standalone().over(full)).store("b");

    assertTrue(open().holds("a"));
  }

  @Test
  void shouldWriteFormatVersion1() throws Exception {
    open().store("a");

    assertEquals(
        "686f6c646c697374000000010000000000000000000000016149d1f24b",
        HexFormat.of().formatHex(Files.readAllBytes(folder.resolve("nodes"))));
  }
}

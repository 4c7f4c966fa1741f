package io.holdfast.repository;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.cli.support.FreePorts;
import io.holdfast.support.ServerProcess;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The command's libraries include those of the client and the embedded node. */
class RuntimeJarsIT {
  @Test
  void shouldHaveNoSignatureThatAMergedJarWouldBreak() throws IOException {
    List<Path> libraries = SourceTree.files(Path.of("../../kv-cli/target/lib"));
    assertFalse(libraries.isEmpty());
    for (Path library : libraries) {
      if (library.getFileName().toString().matches("bc(pkix|prov|util)-.*")) {
        continue; // Only the command has Bouncy Castle; the build bans it elsewhere.
      }
      try (var jar = new ZipFile(library.toFile())) {
        assertFalse(
            jar.stream().anyMatch(entry -> entry.getName().matches("(?i)META-INF/[^/]*\\.SF")),
            library + " is signed");
      }
    }
  }

  @Test
  @Tag("extended")
  @Timeout(60)
  void shouldRefuseAClusterNodeWithoutItsServiceFiles(@TempDir Path directory) throws Exception {
    var jars = new ArrayList<>(List.of("../../kv-cli/target/classes"));
    for (Path library : SourceTree.files(Path.of("../../kv-cli/target/lib"))) {
      Path copy = Files.copy(library, directory.resolve(library.getFileName()));
      jars.add(copy.toString());
      if (copy.getFileName().toString().startsWith("kv-raft")) {
        try (var jar = FileSystems.newFileSystem(copy)) {
          Files.delete(jar.getPath("META-INF/services/com.alipay.sofa.jraft.rpc.RaftRpcFactory"));
        }
      }
    }
    Path data = directory.resolve("data");
    Path errors = directory.resolve("errors");
    String nodes =
        "a=127.0.0.1:%s,b=127.0.0.1:%s,c=127.0.0.1:%s".formatted(FreePorts.find(3).toArray());
    var command =
        new ArrayList<>(
            ServerProcess.command(
                "server",
                "--data=" + data,
                "--port=0",
                "--node=a",
                "--new-cluster",
                "--cluster=" + nodes));
    command.set(command.indexOf("-cp") + 1, String.join(File.pathSeparator, jars));
    Process server = new ProcessBuilder(command).redirectError(errors.toFile()).start();
    try {
      assertEquals(2, server.waitFor());
      assertTrue(Files.readString(errors).contains("ServicesResourceTransformer"));
      assertFalse(Files.exists(data));
    } finally {
      server.destroyForcibly();
    }
  }
}

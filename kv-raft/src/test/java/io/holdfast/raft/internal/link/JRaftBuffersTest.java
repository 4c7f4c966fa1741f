package io.holdfast.raft.internal.link;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.alipay.sofa.jraft.util.ByteBufferCollector;
import io.holdfast.raft.internal.options.DurableStoreOptions;
import io.holdfast.raft.internal.store.DurableStore;
import io.holdfast.testkit.internal.ChildJvm;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs in a JVM of its own, because JRaft reads the size of its pool only once. */
@Timeout(60)
@Tag("extended")
class JRaftBuffersTest {
  @Test
  void shouldKeepNoRequestBufferOnceAStoreHasBeenOpened(@TempDir Path folder) throws Exception {
    Process process =
        ChildJvm.with("-XX:TieredStopAtLevel=1")
            .process(Probe.class, folder.toString())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    try (var output = process.inputReader()) {
      assertEquals("pooled: false", output.readLine());
    } finally {
      process.destroyForcibly().waitFor();
    }
  }

  static final class Probe {
    public static void main(String[] args) {
      DurableStore.open(DurableStoreOptions.at(Path.of(args[0])).build()).close();
      System.out.println("pooled: " + ByteBufferCollector.allocateByRecyclers(500_000).recycle());
    }

    private Probe() {}
  }
}

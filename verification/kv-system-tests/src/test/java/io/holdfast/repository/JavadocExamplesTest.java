package io.holdfast.repository;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles the example with which the Javadoc of each entry type begins. */
class JavadocExamplesTest {
  private static final Map<String, String> MODULES =
      Map.of(
          "kv/Bucket", "kv-core",
          "net/remote/RemoteStore", "kv-net",
          "locks/Locks", "kv-locks",
          "locks/Mutex", "kv-locks",
          "locks/Leases", "kv-locks",
          "election/Elections", "kv-election",
          "election/Partitions", "kv-election",
          "config/ConfigView", "kv-config",
          "schedule/Jobs", "kv-schedule",
          "spring/DistributedLock", "integrations/holdfast-spring-boot-starter");

  private static final Pattern EXAMPLE =
      Pattern.compile("(?s)\n \\* <pre>(?:\\{@code|<code>)(.*?)\n \\* (?:}|</code>)</pre>");

  /** What an example may take from the application around it. */
  @Test
  void shouldCompileTheExampleOfEachEntryType(@TempDir Path directory) throws IOException {
    var arguments =
        new ArrayList<>(
            List.of(
                "-proc:none",
                "-Xlint:deprecation",
                "-Werror",
                "-cp",
                System.getProperty("java.class.path")));
    for (var type : MODULES.entrySet()) {
      Path source =
          Path.of("../..", type.getValue(), "src/main/java/io/holdfast", type.getKey() + ".java");
      var example = EXAMPLE.matcher(Files.readString(source));
      assertTrue(example.find(), source + " has no example");
      String code = example.group(1).replace("\n *", "\n").replace("&#64;", "@");
      String name = Path.of(type.getKey()).getFileName() + "Example";
      arguments.add(
          Files.writeString(
                  directory.resolve(name + ".java"),
                  """
                  import io.holdfast.config.*;
                  import io.holdfast.election.*;
                  import io.holdfast.kv.*;
                  import io.holdfast.locks.*;
                  import io.holdfast.net.remote.*;
                  import io.holdfast.schedule.*;
                  import io.holdfast.spring.*;
                  import java.time.*;
                  import java.util.*;

                  abstract class %s {
                    KeyValueStore store;
                    Locks locks;
                    abstract void pay(Object invoice, FencingToken token);
                    abstract boolean processBatch(String source, FencingToken token);
                    abstract void awaitShutdown();
                    void example() throws Exception {
                  %s
                    }
                  }
                  """
                      .formatted(name, code))
              .toString());
    }

    var errors = new ByteArrayOutputStream();
    int status =
        ToolProvider.getSystemJavaCompiler()
            .run(null, null, errors, arguments.toArray(String[]::new));

    assertEquals(0, status, errors.toString(StandardCharsets.UTF_8));
  }
}

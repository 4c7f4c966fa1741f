package io.holdfast.repository;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.BucketConfig;
import io.holdfast.node.HoldfastNode;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A named module uses the packaged client libraries without any server dependency. */
@Tag("extended")
class ModulePathIT {
  private static final String CLIENT_JARS =
      "(kv-(core|net|locks|election|config|schedule)|jspecify|slf4j-api|jnats|jackson|resilience4j|caffeine)-.*";
  private static final String MODULE =
      "module app { requires io.holdfast.net; requires io.holdfast.config; requires io.holdfast.schedule; }";
  private static final String MAIN =
      """
      package app;
      import io.holdfast.config.*;
      import io.holdfast.election.*;
      import io.holdfast.kv.*;
      import io.holdfast.locks.*;
      import io.holdfast.net.remote.*;
      import java.time.Duration;
      public class Main {
        public static void main(String[] args) throws Exception {
          try (var store = RemoteStore.connect(RemoteOptions.to(args[0]).build());
              var locks = Locks.on(store);
              var elections = Elections.on(store);
              var config = ConfigView.on(store.bucket("settings"));
              var scheduler = io.holdfast.kv.time.ThreadScheduler.create("app");
              var cached = CachedBucket.of(store.bucket("settings"), CacheOptions.on(scheduler));
              var held = locks.mutex("a").acquire(Duration.ofMinutes(1));
              var term = elections.election("a").campaign(Bytes.EMPTY)) {
            config.ready(Duration.ofMinutes(1));
            System.out.println(held.held() + " " + term.isLeader() + " " + config.value("limit", 0).get());
          }
        }
      }
      """;

  @TempDir Path directory;

  @Test
  void shouldRunLocksElectionsAndConfigurationOnTheModulePath() throws Exception {
    String modulePath;
    try (var jars = Files.list(Path.of("../..", "kv-cli", "target", "lib"))) {
      modulePath =
          jars.filter(jar -> jar.getFileName().toString().matches(CLIENT_JARS))
              .map(Path::toString)
              .collect(Collectors.joining(File.pathSeparator));
    }
    String classes = directory.resolve("classes").toString();
    run(
        "javac",
        "-p",
        modulePath,
        "-d",
        classes,
        Files.writeString(directory.resolve("module-info.java"), MODULE).toString(),
        Files.writeString(directory.resolve("Main.java"), MAIN).toString());

    try (var node = HoldfastNode.builder().memory().listen(0).start()) {
      node.store().createBucket(BucketConfig.of("settings")).put("limit", "7");
      String output =
          run(
              "java",
              "-p",
              modulePath + File.pathSeparator + classes,
              "-m",
              "app/app.Main",
              node.url().orElseThrow());
      assertTrue(output.contains("true true 7"), output);
    }
  }

  private String run(String... command) throws Exception {
    command[0] = Path.of(System.getProperty("java.home"), "bin", command[0]).toString();
    Path log = directory.resolve("output");
    Process process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      assertTrue(process.waitFor(2, TimeUnit.MINUTES), "timed out");
      assertEquals(0, process.exitValue(), Files.readString(log));
      return Files.readString(log);
    } finally {
      process.destroyForcibly();
    }
  }
}

package io.holdfast.cli.faults;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordedFrame;
import jdk.jfr.consumer.RecordedThread;
import jdk.jfr.consumer.RecordingStream;

/**
 * A Java agent that uses Flight Recorder to find event loops, and threads that decide a step-down,
 * that touch a node's files or wait for a lock of JRaft. It writes each finding within a second, so
 * the node may be killed.
 */
public final class EventLoopAgent {
  private static final String FINDINGS = "blocked-loops.txt";
  private static final Pattern LOOP =
      Pattern.compile("holdfast-(peers-node-[0-9]+|net|http)-[0-9]+-[0-9]+");

  private EventLoopAgent() {}

  /** Writes the agent's jar into {@code directory}, and returns the JVM options that load it. */
  static String install(Path directory) throws IOException {
    var manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest.getMainAttributes().putValue("Premain-Class", EventLoopAgent.class.getName());
    String entry = EventLoopAgent.class.getName().replace('.', '/') + ".class";
    Path jar = directory.resolve("agent.jar");
    try (var out = new JarOutputStream(Files.newOutputStream(jar), manifest);
        InputStream code =
            Objects.requireNonNull(EventLoopAgent.class.getResourceAsStream("/" + entry))) {
      out.putNextEntry(new JarEntry(entry));
      code.transferTo(out);
    }
    return "-javaagent:%s=%s -XX:FlightRecorderOptions:repository=%s"
        .formatted(jar, directory, directory.resolve("recordings"));
  }

  /** Returns what the agents of {@code directory} have found. */
  static List<String> findings(Path directory) throws IOException {
    Path file = directory.resolve(FINDINGS);
    return Files.exists(file) ? Files.readAllLines(file).stream().distinct().toList() : List.of();
  }

  public static void premain(String directory) {
    // Runs concurrently with the node's start, which it would otherwise delay by seconds.
    var thread = new Thread(() -> recording(Path.of(directory)).start(), "event-loop-agent");
    thread.setDaemon(true);
    thread.start();
  }

  static RecordingStream recording(Path directory) {
    var stream = new RecordingStream();
    stream.setMaxSize(32 << 20);
    stream.setOrdered(false);
    for (String name : List.of("jdk.FileRead", "jdk.FileWrite", "jdk.FileForce")) {
      stream.enable(name).withoutThreshold().withStackTrace();
      stream.onEvent(
          name,
          event -> {
            String path = String.valueOf(event.getString("path"));
            if (path.startsWith(directory.toString()) && !path.endsWith(".jar")) {
              check(directory, event, name + " of " + path);
            }
          });
    }
    stream.enable("jdk.ThreadPark").withThreshold(Duration.ofMillis(20)).withStackTrace();
    stream.onEvent(
        "jdk.ThreadPark",
        event -> {
          // No disk call holds the lock of a queue, so only a preempted thread can delay an offer.
          boolean offers =
              isIn(event, "com.lmax.")
                  || isIn(event, "java.util.concurrent.LinkedBlockingQueue.offer");
          if (isIn(event, "com.alipay.") && !offers) {
            check(directory, event, "a wait for a lock of JRaft");
          }
        });
    return stream;
  }

  private static boolean isIn(RecordedEvent event, String prefix) {
    return event.getStackTrace() != null
        && event.getStackTrace().getFrames().stream()
            .anyMatch(frame -> methodOf(frame).startsWith(prefix));
  }

  private static String methodOf(RecordedFrame frame) {
    return frame.getMethod().getType().getName() + "." + frame.getMethod().getName();
  }

  private static void check(Path directory, RecordedEvent event, String what) {
    RecordedThread thread = event.getThread();
    String name = thread == null ? "" : String.valueOf(thread.getJavaName());
    if (!LOOP.matcher(name).matches()
        && !isIn(event, "io.holdfast.raft.internal.cluster.SlowDiskStepDown")) {
      return;
    }
    List<String> callers =
        event.getStackTrace().getFrames().stream()
            .map(EventLoopAgent::methodOf)
            .filter(method -> method.startsWith("io.holdfast."))
            .toList();
    try {
      Files.writeString(
          directory.resolve(FINDINGS),
          name + ": " + what + " in " + callers + "\n",
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

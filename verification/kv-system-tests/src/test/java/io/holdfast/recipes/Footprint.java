package io.holdfast.recipes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * What a JVM process holds at one moment.
 *
 * @param heapBytes the heap in use after a full collection
 */
record Footprint(long heapBytes, long meters, long threads, long descriptors) {
  /** About 35 bytes for each operation between the two samples of a one-hour soak. */
  private static final long HEAP_MARGIN = 4 << 20;

  /** The numbers of threads and connections vary, and some meters appear with their first event. */
  private static final long COUNT_MARGIN = 16;

  static Footprint of(long pid, long meters) throws IOException, InterruptedException {
    Path process = Path.of("/proc", Long.toString(pid));
    long threads = count(process.resolve("task"));
    long descriptors = count(process.resolve("fd"));
    return new Footprint(liveHeap(pid), meters, threads, descriptors);
  }

  private static long count(Path directory) throws IOException {
    try (var entries = Files.list(directory)) {
      return entries.count();
    }
  }

  private static long liveHeap(long pid) throws IOException, InterruptedException {
    // The serial collector leaves some garbage in place, except in every fourth full collection.
    Path commands = Files.createTempFile("histograms", ".txt");
    Path output = Files.createTempFile("histograms", ".out");
    try {
      Files.writeString(commands, "GC.class_histogram\n".repeat(4));
      String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
      // This JVM is paused while it prints its own histogram, so it could not empty a pipe.
      new ProcessBuilder(jcmd, Long.toString(pid), "-f", commands.toString())
          .redirectErrorStream(true)
          .redirectOutput(output.toFile())
          .start()
          .waitFor();
      return Files.readAllLines(output).stream()
          .filter(line -> line.startsWith("Total"))
          .mapToLong(line -> Long.parseLong(line.substring(line.lastIndexOf(' ') + 1)))
          .min()
          .orElseThrow(() -> new IOException("jcmd printed no histogram of process " + pid));
    } finally {
      Files.delete(output);
      Files.delete(commands);
    }
  }

  /** Returns the names of the figures that have grown by more than their margin. */
  List<String> growthSince(Footprint early) {
    var grown = new ArrayList<String>();
    if (heapBytes > early.heapBytes + HEAP_MARGIN) {
      grown.add("heap");
    }
    if (meters > early.meters + COUNT_MARGIN) {
      grown.add("meters");
    }
    if (threads > early.threads + COUNT_MARGIN) {
      grown.add("threads");
    }
    if (descriptors > early.descriptors + COUNT_MARGIN) {
      grown.add("descriptors");
    }
    return grown;
  }

  @Override
  public String toString() {
    return "%d KiB of heap, %d meters, %d threads, %d descriptors"
        .formatted(heapBytes >> 10, meters, threads, descriptors);
  }
}

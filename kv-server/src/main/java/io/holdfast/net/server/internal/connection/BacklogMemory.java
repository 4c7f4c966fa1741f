package io.holdfast.net.server.internal.connection;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.OperatingSystemMXBean;
import com.sun.management.VMOption;
import io.netty.util.internal.PlatformDependent;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Calculates how much memory outside the heap the backlogs of all clients may use. */
final class BacklogMemory {
  private static final long MIB = 1 << 20;

  /** Classes, compiled code, stacks and the collector's tables. */
  private static final long JVM_BYTES = 160 * MIB;

  /** Enough for one backlog of the default {@code max_pending}. */
  private static final long MIN_ROOM_BYTES = 96 * MIB;

  private static final long MAX_RESERVE_BYTES = 256 * MIB;

  private static final Pattern RESIDENT = Pattern.compile("VmRSS:\\s*(\\d+) kB");

  private BacklogMemory() {}

  /** Returns the limit, given that the backlogs now use {@code backlogBytes}. */
  static long limit(long backlogBytes) {
    long direct = PlatformDependent.maxDirectMemory();
    long min = limit(direct, 0, 0);
    return backlogBytes <= min ? min : limit(direct, ProcessLimit.BYTES, otherBytes(backlogBytes));
  }

  /**
   * Returns what the rest of the process uses. The file is in memory, so reading it cannot block.
   */
  private static long otherBytes(long backlogBytes) {
    long estimate = Runtime.getRuntime().totalMemory() + JVM_BYTES;
    try {
      Matcher found = RESIDENT.matcher(Files.readString(Path.of("/proc/self/status")));
      return found.find()
          ? Math.max(0, (Long.parseLong(found.group(1)) << 10) - backlogBytes)
          : estimate;
    } catch (IOException unavailable) {
      return estimate;
    }
  }

  /** Leaves a reserve for the peer links, the log and the clients that read promptly. */
  static long limit(long directBytes, long processBytes, long otherBytes) {
    long room = Math.min(directBytes, Math.max(MIN_ROOM_BYTES, processBytes - otherBytes));
    return room - Math.min(room / 4, MAX_RESERVE_BYTES);
  }

  /** Loaded at the first large backlog, because the management classes would slow every start. */
  private static final class ProcessLimit {
    static final long BYTES = read();

    private static long read() {
      long bytes = Long.MAX_VALUE;
      try {
        // In a container, this is the container's limit.
        bytes =
            ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
        VMOption maxRam =
            ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                .getVMOption("MaxRAM");
        return maxRam.getOrigin() == VMOption.Origin.DEFAULT
            ? bytes
            : Math.min(bytes, Long.parseLong(maxRam.getValue()));
      } catch (RuntimeException | LinkageError | InternalError unavailable) {
        // This runtime lacks the module jdk.management, or that option.
        return bytes;
      }
    }
  }
}

package io.holdfast.net.connection;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.OperatingSystemMXBean;
import com.sun.management.VMOption;
import io.netty.util.internal.PlatformDependent;
import java.lang.management.ManagementFactory;

/** Calculates how much memory outside the heap the backlogs of all clients may use. */
final class BacklogMemory {
  private static final long MIB = 1 << 20;

  /** Classes, compiled code, stacks and the collector's tables. */
  private static final long JVM_BYTES = 160 * MIB;

  /** Enough for one backlog of the default {@code max_pending}: a heap need not be resident. */
  private static final long MIN_ROOM_BYTES = 96 * MIB;

  private static final long MAX_RESERVE_BYTES = 256 * MIB;

  private BacklogMemory() {}

  /** Returns the limit for the present size of the heap. */
  static long limit() {
    return limit(
        PlatformDependent.maxDirectMemory(),
        ProcessLimit.BYTES,
        Runtime.getRuntime().totalMemory());
  }

  /** Leaves a reserve for the peer links, the log and the clients that read promptly. */
  static long limit(long directBytes, long processBytes, long heapBytes) {
    long room =
        Math.min(directBytes, Math.max(MIN_ROOM_BYTES, processBytes - heapBytes - JVM_BYTES));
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

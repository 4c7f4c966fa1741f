package io.holdfast.raft.internal.storage;

import io.holdfast.kv.HoldfastException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Records a component's first fatal fault and rejects all later operations (guarantee G16).
 * Thread-safe.
 */
public final class FaultLatch {
  private final AtomicReference<@Nullable HoldfastException> fault = new AtomicReference<>();
  private final Consumer<? super HoldfastException> listener;

  public FaultLatch(Consumer<? super HoldfastException> listener) {
    this.listener = listener;
  }

  /** Throws when there has been a fault. */
  public void check() {
    var first = fault.get();
    if (first instanceof DamagedFileException damaged) {
      throw new DamagedFileException(
          damaged.file(),
          damaged.offset(),
          "an earlier operation found this file damaged",
          damaged);
    }
    if (first != null) {
      throw new StorageFaultException(
          "storage is disabled after an earlier fault; " + remedy(first.getCause()), first);
    }
  }

  public boolean tripped() {
    return fault.get() != null;
  }

  /**
   * Records a fatal write failure. The first failing call notifies the listener before returning;
   * concurrent failures need not wait for that.
   */
  public StorageFaultException failed(String what, Path file, Throwable cause) {
    var exception =
        new StorageFaultException(
            what
                + " failed on "
                + file
                + ": "
                + cause
                + "; no further writes are accepted; "
                + remedy(cause),
            cause);
    trip(exception);
    return exception;
  }

  /** Records corruption as a fatal fault. */
  public DamagedFileException damaged(DamagedFileException exception) {
    trip(exception);
    return exception;
  }

  private void trip(HoldfastException exception) {
    if (fault.compareAndSet(null, exception)) {
      listener.accept(exception);
    }
  }

  private static String remedy(@Nullable Throwable cause) {
    if (cause instanceof OutOfMemoryError) {
      return "the JVM ran out of memory: raise -Xmx or -XX:MaxDirectMemorySize, then restart";
    }
    return cause instanceof IOException failure
        ? Shortage.remedy(failure, "fix the disk") + ", then restart"
        : "restart the node";
  }
}

package io.holdfast.cli.kv;

import io.holdfast.cli.support.ExitCode;
import io.holdfast.cli.support.Json;
import io.holdfast.kv.Waiting;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.lang.ref.SoftReference;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Ends the process if a listing does not fit in the heap. The client waits for memory to become
 * free, which never happens here, and it cannot even be closed.
 */
final class ListingGuard {
  private static final long POLL_MILLIS = 100;

  /** Small, so that it takes little from a listing that only just fits. */
  private static final int PROBE_BYTES = 16 << 10;

  private static final String MESSAGE =
      "cannot list the keys: out of memory; name a filter, or raise -Xmx in HOLDFAST_JAVA_OPTS";

  // Allocated while there is still memory.
  private final Runtime runtime = Runtime.getRuntime();
  private final FileOutputStream errors = new FileOutputStream(FileDescriptor.err);
  private final byte[] line;

  /** The JVM clears it before any thread gets an {@link OutOfMemoryError}. */
  private final SoftReference<Object> canary = new SoftReference<>(new Object());

  ListingGuard(boolean json) {
    String text = json ? Json.error(MESSAGE, ExitCode.LOCAL_FAULT) : "holdfast: " + MESSAGE;
    line = text.concat(System.lineSeparator()).getBytes(StandardCharsets.UTF_8);
    try {
      Class.forName("java.lang.Shutdown");
    } catch (ClassNotFoundException otherJdk) {
      // Halting may then have to load a class in a full heap.
    }
  }

  <T> T await(CompletionStage<T> listing) throws InterruptedException {
    try {
      var result = listing.toCompletableFuture();
      while (!result.isDone()) {
        try {
          return result.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException pending) {
          if (mayBeFull()) {
            // The client's threads catch their errors, so provoke one here.
            var _ = new byte[PROBE_BYTES];
          }
        } catch (ExecutionException failed) {
          break;
        }
      }
      if (result.isCompletedExceptionally() && mayBeFull()) {
        halt();
      }
      return Waiting.on(result);
    } catch (OutOfMemoryError full) {
      halt();
      throw full;
    }
  }

  /** A soft reference can also be cleared by age. */
  private boolean mayBeFull() {
    return canary.get() == null
        && runtime.totalMemory() - runtime.freeMemory() > runtime.maxMemory() / 2;
  }

  private void halt() {
    try {
      errors.write(line);
    } catch (IOException closed) {
      // The exit code remains.
    } finally {
      runtime.halt(ExitCode.LOCAL_FAULT);
    }
  }
}

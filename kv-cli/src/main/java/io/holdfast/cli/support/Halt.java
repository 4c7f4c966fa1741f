package io.holdfast.cli.support;

import io.holdfast.kv.internal.thread.DaemonThreads;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/**
 * Ends the process with a last line on the real standard error, even if the heap is full or that
 * stream is blocked. Everything that it needs is allocated and started beforehand. Thread-safe.
 */
public final class Halt {
  private static final long TIMEOUT_MILLIS = 3000;
  private static final long DRAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final Runtime runtime = Runtime.getRuntime();
  private final FileOutputStream errors = new FileOutputStream(FileDescriptor.err);
  private final byte[] outOfMemory;
  private boolean begun;

  /** {@code remedy} says how the process can need less memory, such as "lower the quota". */
  public Halt(String remedy) {
    this.outOfMemory =
        ("holdfast: halted because it ran out of memory: raise -Xmx or " + remedy + ".\n")
            .getBytes(StandardCharsets.UTF_8);
  }

  /** Starts the thread that halts if the line cannot be written. */
  public void prepare() {
    // Resolves the classes on this path while there is memory for that.
    GuardedOutput.drainErrors(0);
    DaemonThreads.create("holdfast-halt", this::haltWhenLate).start();
  }

  public void outOfMemory() {
    with(outOfMemory);
  }

  public void with(String line) {
    with((line + System.lineSeparator()).getBytes(System.err.charset()));
  }

  private void with(byte[] line) {
    try {
      begin();
      GuardedOutput.drainErrors(DRAIN_NANOS);
      errors.write(line);
    } catch (IOException closed) {
      // The exit code remains.
    } finally {
      runtime.halt(ExitCode.LOCAL_FAULT);
    }
  }

  private synchronized void begin() {
    begun = true;
    notifyAll();
  }

  private void haltWhenLate() {
    try {
      synchronized (this) {
        while (!begun) {
          wait();
        }
      }
      Thread.sleep(TIMEOUT_MILLIS);
      runtime.halt(ExitCode.LOCAL_FAULT);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}

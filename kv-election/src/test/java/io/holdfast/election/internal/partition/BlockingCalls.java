package io.holdfast.election.internal.partition;

import io.holdfast.kv.time.Scheduler;
import io.holdfast.simulation.support.ForwardingScheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Semaphore;

/**
 * Lets partition tasks sleep in virtual time. Each call has a thread, but only one thread runs at a
 * time, so a schedule stays reproducible.
 */
public final class BlockingCalls implements AutoCloseable {
  private final List<CallThread> threads = new ArrayList<>();
  private final Deque<CallThread> idle = new ArrayDeque<>();
  private final Semaphore suspended = new Semaphore(0);
  private boolean closed;

  /** Returns a scheduler on which the tasks of a process may call {@link #sleep}. */
  public Scheduler on(Scheduler process) {
    return new ForwardingScheduler(process) {

      @Override
      public void execute(Runnable task) {
        boolean isCall = task.getClass().getNestHost() == CallPool.class;
        process.execute(isCall ? () -> start(process, task) : task);
      }
    };
  }

  private void start(Scheduler process, Runnable task) {
    if (idle.isEmpty()) {
      var created = new CallThread();
      threads.add(created);
      idle.push(created);
      created.start();
    }
    CallThread thread = idle.pop();
    thread.process = process;
    thread.task = task;
    thread.interruptPending = false;
    thread.proceed();
  }

  /** Blocks the calling task for a virtual time. */
  public static void sleep(Duration time) throws InterruptedException {
    ((CallThread) Thread.currentThread()).pause(time);
  }

  @Override
  public void close() {
    closed = true;
    threads.forEach(CallThread::proceed);
  }

  private final class CallThread extends Thread {
    private final Semaphore turn = new Semaphore(0);
    Scheduler process;
    Runnable task;
    boolean interruptPending;
    private Scheduler.Cancellation wakeUp;

    CallThread() {
      setDaemon(true);
    }

    void proceed() {
      turn.release();
      suspended.acquireUninterruptibly();
    }

    private void handBack() {
      suspended.release();
      turn.acquireUninterruptibly();
    }

    @Override
    public void run() {
      turn.acquireUninterruptibly();
      try {
        while (!closed) {
          task.run();
          if (!closed) {
            idle.push(this);
            handBack();
          }
        }
      } finally {
        suspended.release();
      }
    }

    void pause(Duration time) throws InterruptedException {
      if (!interruptPending && !closed && !time.isZero()) {
        wakeUp = process.schedule(time, this::proceed);
        handBack();
        wakeUp = null;
      }
      if (interruptPending || closed) {
        interruptPending = false;
        throw new InterruptedException();
      }
    }

    @Override
    public void interrupt() {
      interruptPending = true;
      if (wakeUp != null) {
        wakeUp.cancel();
        wakeUp = process.schedule(Duration.ZERO, this::proceed);
      }
    }
  }
}

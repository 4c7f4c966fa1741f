package io.holdfast.kv.internal.thread;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

class MailboxTest {
  private final Queue<Runnable> thread = new ArrayDeque<>();
  private final Mailbox mailbox = new Mailbox(thread::add);
  private final List<String> ran = new ArrayList<>();

  private void runThread() {
    for (Runnable next = thread.poll(); next != null; next = thread.poll()) {
      next.run();
    }
  }

  @Test
  void shouldRunTheNextTaskWhenOneThrowsAnException() {
    mailbox.execute(() -> {
      throw new IllegalStateException("thrown on purpose");
    });
    mailbox.execute(() -> ran.add("next"));

    runThread();

    assertEquals(List.of("next"), ran);
  }

  @Test
  void shouldRunTheNextTaskWhenOneThrowsAnError() {
    mailbox.execute(() -> {
      throw new AssertionError("thrown on purpose");
    });
    mailbox.execute(() -> ran.add("next"));

    runThread();
    mailbox.execute(() -> ran.add("later"));
    runThread();

    assertEquals(List.of("next", "later"), ran);
  }

  @Test
  void shouldRunOnTheCallingThreadWhenIdle() {
    mailbox.run(() -> ran.add("at once"));

    assertEquals(List.of("at once"), ran);
    assertEquals(0, thread.size(), "handed over for nothing");
  }

  @Test
  void shouldRunANestedTaskAfterTheCurrentOne() {
    mailbox.run(() -> {
      mailbox.run(() -> ran.add("added"));
      mailbox.execute(() -> ran.add("later"));
      ran.add("first");
    });

    assertEquals(List.of("first", "added", "later"), ran);
  }

  @Test
  void shouldRunAfterPreviouslySubmittedTasks() {
    mailbox.execute(() -> ran.add("given before"));
    mailbox.run(() -> ran.add("run"));
    assertEquals(List.of(), ran, "it overtook a task");

    runThread();

    assertEquals(List.of("given before", "run"), ran);
  }

  @Test
  void shouldRunUrgentTasksFirstAndInOrder() {
    mailbox.execute(() -> ran.add("ordinary"));
    mailbox.executeUrgent(() -> ran.add("urgent"));
    mailbox.runUrgent(() -> ran.add("also urgent"));
    assertEquals(List.of("urgent", "also urgent", "ordinary"), ran, "it waited for a thread");

    runThread();

    assertEquals(3, ran.size());
  }

  @Test
  void shouldRunOnTheCallingThreadAfterTheExecutorIsClosed() {
    var closed = new Mailbox(MailboxTest::refuse);

    closed.execute(() -> ran.add("given"));
    closed.execute(() -> ran.add("given again"));

    assertEquals(List.of("given", "given again"), ran);
  }

  @Test
  void shouldKeepRunningTasksWhenTheExecutorClosesDuringALongBatch() {
    var closed = new Mailbox(MailboxTest::refuse);
    int many = 1_000;

    closed.run(() -> {
      for (int i = 0; i < many; i++) {
        closed.execute(() -> ran.add("task"));
      }
    });

    assertEquals(many, ran.size());
  }

  @Test
  void shouldRunTheNextTaskWhenLoggingAFailureFailsToo() {
    mailbox.execute(() -> {
      throw new Unprintable();
    });
    mailbox.execute(() -> ran.add("next"));

    runThread();

    assertEquals(List.of("next"), ran);
  }

  private static final class Unprintable extends Error {
    private static final long serialVersionUID = 1;

    @Override
    public String getMessage() {
      throw new InternalError("thrown on purpose");
    }
  }

  @Test
  void shouldRunEveryTaskAfterTheExecutorHasThrownAnError() {
    var failures = new ArrayDeque<>(List.of(new InternalError("thrown on purpose")));
    var failing =
        new Mailbox(task -> {
          if (!failures.isEmpty()) {
            throw failures.remove();
          }
          thread.add(task);
        });

    assertThrows(InternalError.class, () -> failing.execute(() -> ran.add("first")));
    failing.execute(() -> ran.add("second"));
    runThread();

    assertEquals(List.of("first", "second"), ran);
  }

  private static void refuse(Runnable task) {
    throw new RejectedExecutionException("closed");
  }
}

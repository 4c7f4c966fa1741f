package io.holdfast.spring.internal.method;

import io.holdfast.locks.internal.hold.CallerTransactions;
import io.holdfast.locks.internal.hold.DeferredRelease;
import io.holdfast.locks.internal.hold.HeldLock;
import io.holdfast.locks.internal.hold.ReleasedLocks;
import io.holdfast.spring.internal.hold.CurrentCall;
import io.holdfast.spring.internal.hold.Libraries;
import io.holdfast.spring.internal.hold.OpenTransactions;
import io.holdfast.spring.internal.reactive.PipelineTransactions;
import io.holdfast.spring.internal.transaction.EntityGuard;
import io.holdfast.spring.internal.transaction.JdbcConnections;
import io.holdfast.spring.internal.transaction.LateTransaction;
import io.holdfast.spring.internal.transaction.MapperCaches;
import io.holdfast.spring.internal.transaction.ThreadTransaction;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Ties the locks that an application takes and releases itself to Spring's transactions. */
final class DirectLocks implements CallerTransactions {
  /** Set while an annotation takes its lock. It checks later, inside the method's transaction. */
  private static final ThreadLocal<Boolean> ANNOTATED = ThreadLocal.withInitial(() -> false);

  static <T, X extends Throwable> T forAnnotation(CurrentCall.Work<T, X> acquire) throws X {
    boolean before = ANNOTATED.get();
    ANNOTATED.set(true);
    try {
      return acquire.run();
    } finally {
      ANNOTATED.set(before);
    }
  }

  @Override
  public @Nullable ReleasedLocks released() {
    ReleasedLocks ofPipeline = Libraries.REACTOR ? PipelineTransactions.released() : null;
    OpenTransactions ofThread = ThreadTransaction.open();
    return ofPipeline != null || ofThread == null ? ofPipeline : ofThread.released;
  }

  @Override
  public List<?> ofThread() {
    OpenTransactions open = ThreadTransaction.open();
    return open == null ? List.of() : List.copyOf(open.list());
  }

  @Override
  public List<?> unfinished() {
    return ThreadTransaction.unfinished();
  }

  @Override
  public void keep(DeferredRelease release) {
    ThreadTransaction.keepForMessages(release);
    if (release.isCommitted()) {
      return;
    }
    commitLateStatements();
    ThreadTransaction.writing().forEach(transaction -> transaction.keep(release));
    if (Libraries.REACTOR) {
      PipelineTransactions.keep(release);
    }
  }

  /** After a commit, Spring would commit a callback's statements only after the last callback. */
  private static void commitLateStatements() {
    LateTransaction late = Libraries.JDBC ? LateTransaction.begin() : null;
    if (late != null) {
      late.close();
    }
  }

  @Override
  public void beforeRequest() {
    ThreadTransaction.releaseLocksOfMessages();
  }

  @Override
  public void beforeLock(String name, @Nullable DeferredRelease kept) {
    if (ANNOTATED.get()) {
      return;
    }
    commitLateStatements();
    if (Libraries.JDBC && Libraries.MYSQL_DRIVER) {
      JdbcConnections.requireNoSnapshot(
          name,
          ThreadTransaction.writing().stream()
              .filter(each -> kept == null || !kept.isKeptBy(each))
              .toList());
    }
    if (Libraries.REACTOR && Libraries.R2DBC) {
      PipelineTransactions.requireNoSnapshot(name, kept);
    }
    MapperCaches.clear(); // An asynchronous call has no later chance.
  }

  @Override
  public boolean hasEntities() {
    return !ANNOTATED.get() && Libraries.HIBERNATE && EntityGuard.hasSession();
  }

  @Override
  public void afterLock(List<HeldLock> holds) {
    if (ANNOTATED.get()) {
      return;
    }
    MapperCaches.clear();
    if (Libraries.HIBERNATE) {
      EntityGuard.afterLock(holds);
    }
  }
}

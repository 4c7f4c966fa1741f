package io.holdfast.spring.internal.reactive;

import io.holdfast.locks.internal.hold.DeferredRelease;
import io.holdfast.locks.internal.hold.ReleasedLocks;
import io.holdfast.spring.internal.hold.GuardedTransaction;
import io.holdfast.spring.internal.hold.OpenTransactions;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.transaction.ReactiveTransactionManager;
import org.springframework.transaction.reactive.TransactionContext;
import reactor.util.context.ContextView;

/** The transactions of the reactive pipeline that this thread is running. */
public final class PipelineTransactions {
  private PipelineTransactions() {}

  /** Makes Reactor bind its pipelines while the application has a reactive transaction manager. */
  public static final class Installer implements BeanPostProcessor, DisposableBean {
    private final String key = "holdfast-" + UUID.randomUUID();

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
      if (bean instanceof ReactiveTransactionManager) {
        SignalContext.install(key);
      }
      return bean;
    }

    @Override
    public void destroy() {
      SignalContext.remove(key);
    }
  }

  /** Returns null unless the pipeline has a transaction. */
  public static @Nullable ReleasedLocks released() {
    ContextView context = SignalContext.get();
    OpenTransactions open = context == null ? null : ContextTransactions.open(context);
    if (context == null || open == null) {
      return null;
    }
    boolean any =
        !open.list().isEmpty() || context.get(TransactionContext.class).isActualTransactionActive();
    return any ? open.released : null;
  }

  /** Makes the transactions that can write keep a hold that is being released. */
  public static void keep(DeferredRelease release) {
    ContextView context = SignalContext.get();
    if (context != null) {
      ContextTransactions.writing(context).forEach(transaction -> transaction.keep(release));
    }
  }

  /** Fails if a transaction that does not keep the lock already would read rows from before it. */
  public static void requireNoSnapshot(String lock, @Nullable DeferredRelease kept) {
    ContextView context = SignalContext.get();
    if (context != null) {
      List<GuardedTransaction> older =
          ContextTransactions.joinable(context).stream()
              .filter(each -> kept == null || !kept.isKeptBy(each))
              .toList();
      ContextTransactions.requireNoSnapshot(lock, older, context);
    }
  }
}

package io.holdfast.spring.internal.method;

import io.holdfast.election.Candidacy;
import io.holdfast.election.Elections;
import io.holdfast.election.Leadership;
import io.holdfast.election.Revocation;
import io.holdfast.election.TermListener;
import io.holdfast.kv.Bytes;
import io.holdfast.locks.HoldState;
import io.holdfast.spring.LeaderOnly;
import io.holdfast.spring.LeadershipEvent;
import io.holdfast.spring.internal.store.HoldfastProperties;
import io.holdfast.spring.internal.store.SetupException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.SmartLifecycle;

/**
 * Campaigns for this instance, publishes its terms and runs {@link LeaderOnly} methods.
 * Thread-safe.
 */
public final class ApplicationLeader implements SmartLifecycle, TermListener {
  private static final Logger log = LoggerFactory.getLogger(ApplicationLeader.class);

  private final Elections elections;
  private final HoldfastProperties properties;
  private final AnnotatedMethods methods;
  private final ApplicationContext context;

  /** Leader-only methods hold the read lock, so that the end of a term can wait for them. */
  private final ReentrantReadWriteLock running = new ReentrantReadWriteLock();

  /** Set if start-up found no use for leadership. A lazy bean can still turn out to need it. */
  private final AtomicBoolean idle = new AtomicBoolean();

  private volatile @Nullable Candidacy candidacy;

  ApplicationLeader(
      Elections elections,
      HoldfastProperties properties,
      AnnotatedMethods methods,
      ApplicationContext context) {
    this.elections = elections;
    this.properties = properties;
    this.methods = methods;
    this.context = context;
  }

  private volatile @Nullable Leadership current;

  /** Returns the current term, or empty on a follower. */
  public Optional<Leadership> term() {
    return Optional.ofNullable(current);
  }

  @Nullable Object invokeIfLeader(MethodInvocation call) throws Throwable {
    if (idle.get() && idle.compareAndSet(true, false)) {
      startCandidacy();
    }
    if (!running.readLock().tryLock()) {
      return null;
    }
    try {
      Leadership term = current;
      // A method that is finishing its work during a hand-off may still call others.
      boolean nested = running.getReadHoldCount() > 1;
      return term != null && (term.isLeader() || (nested && term.state() instanceof HoldState.Held))
          ? TokenScope.proceed(call, term.epoch(), null)
          : null;
    } finally {
      running.readLock().unlock();
    }
  }

  @Override
  public void start() {
    if (properties.leader().election() == null && !methods.usesLeadership()) {
      idle.set(true);
    } else {
      startCandidacy();
    }
  }

  private void startCandidacy() {
    String name = properties.leader().election();
    if (name == null) {
      name = context.getEnvironment().getProperty("spring.application.name", "");
    }
    if (name.isEmpty()) {
      throw new SetupException(
          "Leadership needs an election that no other application uses.",
          "Set spring.application.name or holdfast.leader.election.");
    }
    candidacy = elections.election(name).startCandidacy(Bytes.EMPTY, this);
  }

  @Override
  public void onElected(Leadership term) {
    current = term;
    context.publishEvent(new LeadershipEvent.Granted(term));
  }

  @Override
  public void onRevoked(Leadership term, Revocation reason) {
    try {
      context.publishEvent(new LeadershipEvent.Revoked(term, reason));
    } finally {
      awaitMethods();
      current = null;
    }
  }

  private void awaitMethods() {
    try {
      if (running
          .writeLock()
          .tryLock(properties.shutdownTimeout().toMillis(), TimeUnit.MILLISECONDS)) {
        running.writeLock().unlock();
      } else {
        log.warn(
            "A @LeaderOnly method is still running after its term ended; another instance may now"
                + " lead, so only the fencing token protects its writes");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void stop() {
    stop(() -> {});
  }

  @Override
  public void stop(Runnable done) {
    idle.set(false);
    Candidacy ending = candidacy;
    candidacy = null;
    if (ending == null) {
      done.run();
    } else {
      var unused = ending.closeAsync().whenComplete((closed, failure) -> done.run());
    }
  }

  @Override
  public boolean isRunning() {
    return candidacy != null || idle.get();
  }
}

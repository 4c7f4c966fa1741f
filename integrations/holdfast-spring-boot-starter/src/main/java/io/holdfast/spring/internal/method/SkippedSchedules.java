package io.holdfast.spring.internal.method;

import io.holdfast.election.Election;
import io.holdfast.election.internal.MutexElection;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.locks.internal.protocol.ScheduleLabel;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.aopalliance.intercept.MethodInvocation;
import org.springframework.aop.support.AopUtils;
import org.springframework.util.ClassUtils;

/** Warns a follower of each scheduled method that its leader does not schedule. Thread-safe. */
final class SkippedSchedules {
  private static final Log log = Log.of(SkippedSchedules.class);

  /** Limits the reads that a frequent method causes. */
  private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final Election election;
  private final List<String> scheduled;
  private final Map<String, Long> nextCheck = new ConcurrentHashMap<>();
  private final Map<String, String> reportedLeader = new ConcurrentHashMap<>();

  SkippedSchedules(Election election, List<String> scheduled) {
    this.election = election;
    this.scheduled = scheduled;
    this.scheduled.forEach(name -> nextCheck.put(name, System.nanoTime()));
  }

  /** Returns the value of this instance's candidacy. */
  Bytes label() {
    return ScheduleLabel.of(scheduled);
  }

  /** Does not wait. If the leader cannot be read, a later call tries again. */
  void skipped(MethodInvocation call) {
    Object bean = call.getThis();
    String name = bean == null ? "" : name(AopUtils.getTargetClass(bean), call.getMethod());
    Long due = nextCheck.get(name);
    long now = System.nanoTime();
    if (due != null
        && now - due >= 0
        && nextCheck.replace(name, due, now + CHECK_NANOS)
        && election instanceof MutexElection known) {
      var _ =
          CompletableFuture.completedFuture(name)
              .thenCompose(known::leaderWithout)
              .thenAccept(found -> found.ifPresent(leader -> warn(name, leader.owner())));
    }
  }

  private void warn(String method, String leader) {
    if (!leader.equals(reportedLeader.put(method, leader))) {
      log.warn(
          "The @LeaderOnly method {} is skipped here, and the leader '{}' does not schedule it."
              + " Schedule it on every instance, or give each role its own holdfast.leader.election",
          method,
          leader);
    }
  }

  static String name(Class<?> bean, Method method) {
    return ClassUtils.getUserClass(bean).getName() + "." + method.getName();
  }
}

package io.holdfast.raft.internal.engine.jraft;

import com.alipay.sofa.jraft.core.Scheduler;
import com.alipay.sofa.jraft.core.TimerManager;
import com.alipay.sofa.jraft.util.SPI;
import com.alipay.sofa.jraft.util.timer.DefaultTimer;
import com.alipay.sofa.jraft.util.timer.HashedWheelTimer;
import com.alipay.sofa.jraft.util.timer.RaftTimerFactory;
import com.alipay.sofa.jraft.util.timer.Timer;
import io.holdfast.kv.internal.thread.DaemonThreads;
import java.util.concurrent.TimeUnit;

/**
 * A JRaft service that gives each timer its own lazily started thread. JRaft's default timers
 * either wake a thousand times a second, or are shared across the JVM and can be shut down while
 * another node needs them.
 */
@SPI(priority = 100)
public final class EngineTimers implements RaftTimerFactory {
  /** Omits the node name, because JRaft keeps statistics per thread name until the JVM exits. */
  private static final String PREFIX = "holdfast-raft-";

  @Override
  public Timer getElectionTimer(boolean shared, String name) {
    return timer("election");
  }

  @Override
  public Timer getVoteTimer(boolean shared, String name) {
    return timer("vote");
  }

  @Override
  public Timer getStepDownTimer(boolean shared, String name) {
    return timer("step-down");
  }

  @Override
  public Timer getSnapshotTimer(boolean shared, String name) {
    return timer("snapshot");
  }

  @Override
  public Scheduler getRaftScheduler(boolean shared, int workers, String name) {
    return createScheduler(workers, name);
  }

  @Override
  public Timer createTimer(String name) {
    // JRaft never cancels the timeout of a read, so an exact timer would wake up once for each.
    return new HashedWheelTimer(
        DaemonThreads.named(PREFIX + "timer"), 250, TimeUnit.MILLISECONDS, 16);
  }

  @Override
  public Scheduler createScheduler(int workers, String name) {
    return new TimerManager(workers, PREFIX + "replication");
  }

  private static Timer timer(String purpose) {
    return new DefaultTimer(1, PREFIX + purpose);
  }
}

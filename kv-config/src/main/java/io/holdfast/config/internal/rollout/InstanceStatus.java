package io.holdfast.config.internal.rollout;

import io.holdfast.config.ConfigView;
import io.holdfast.config.InstanceReport;
import java.util.List;

/**
 * Everything that an instance has reported, and the verdict that the commands and the console draw
 * from it. Immutable.
 *
 * @param needRestart the changed keys that take effect only after a restart
 * @param failedBeans the beans that failed to refresh
 */
public record InstanceStatus(
    InstanceReport report, List<String> needRestart, List<String> failedBeans) {
  public String name() {
    return report.instance().name();
  }

  public boolean rejects() {
    return !report.refusals().isEmpty();
  }

  /** Returns whether the instance follows the bucket, and has judged this revision. */
  public boolean hasReached(long revision) {
    return report.state() == ConfigView.State.CURRENT && report.revision() >= revision;
  }

  /** Returns whether the instance cannot apply something that it has read. */
  public boolean isTroubled() {
    return rejects() || !failedBeans.isEmpty() || !needRestart.isEmpty();
  }

  /** Returns whether all settings of this revision are in effect. */
  public boolean isUpToDate(long revision) {
    return hasReached(revision) && !isTroubled();
  }

  /** Returns the verdict in a few words. Only an instance that is up to date is "current". */
  public String verdict(long revision) {
    return switch (report.state()) {
      case LOADING -> "loading";
      case RESTORED -> "using its local copy";
      case STALE -> "cannot read the bucket";
      case CLOSED -> "closed";
      case CURRENT -> hasReached(revision) ? outcome() : "behind";
    };
  }

  private String outcome() {
    if (rejects()) {
      return "rejects a value";
    }
    if (!failedBeans.isEmpty()) {
      return "refresh failed";
    }
    return needRestart.isEmpty() ? "current" : "needs a restart";
  }
}

package io.holdfast.kv.internal.engine.log;

import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.EntryHeader;
import io.holdfast.kv.internal.engine.command.LeaseTime;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.engine.command.WallTime;
import java.io.InputStream;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Counts what is applied, in a plain field: the log has to order the accesses. */
final class CountingState implements AppliedState {
  private static final Outcome APPLIED = new Outcome.Removed(1);

  int applied;

  @Override
  public List<Outcome> apply(EntryHeader header, List<Command> commands) {
    applied++;
    return List.of(APPLIED);
  }

  @Override
  public @Nullable List<Outcome> refusals(LeaseTime now, List<Command> batch) {
    return null;
  }

  @Override
  public MemberList members() {
    return MemberList.NONE;
  }

  @Override
  public boolean isWatched() {
    return false;
  }

  @Override
  public LeaseTime leaseTime() {
    return LeaseTime.ZERO;
  }

  @Override
  public WallTime wallTime() {
    return new WallTime(0);
  }

  @Override
  public LeaseTime nextDeadline() {
    return LeaseTime.NEVER;
  }

  @Override
  public long appliedIndex() {
    return 0;
  }

  @Override
  public Captured capture() {
    throw new UnsupportedOperationException("not captured in these tests");
  }

  @Override
  public void restore(InputStream source) {
    throw new UnsupportedOperationException("not restored in these tests");
  }
}

package io.holdfast.simulation;

import io.holdfast.kv.Capabilities.Durability;
import io.holdfast.kv.internal.MessageId;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.LeaseTime;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.engine.log.CommandLog;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Attaches the client's request ID to each write so that duplicates are detected. Confined to the
 * simulation thread.
 */
final class StampingLog implements CommandLog {
  private final CommandLog log;
  private MessageId current = MessageId.NONE;

  StampingLog(CommandLog log) {
    this.log = log;
  }

  /** Runs {@code work}, tagging its writes with {@code id}. */
  <T> T during(MessageId id, Supplier<T> work) {
    var before = current;
    current = id;
    try {
      return work.get();
    } finally {
      current = before;
    }
  }

  @Override
  public CompletableFuture<Outcome> submit(Command command) {
    if (command instanceof Command.Write write && !current.equals(MessageId.NONE)) {
      // Omit the server's deadline so that duplicates are byte-identical.
      return log.submit(
          new Command.Write(
              write.bucket(), write.conditions(), write.operations(), current, LeaseTime.NEVER));
    }
    return log.submit(command);
  }

  @Override
  public CompletableFuture<Void> readBarrier() {
    return log.readBarrier();
  }

  @Override
  public <T> CompletableFuture<T> atOneRevision(Supplier<T> look) {
    return log.atOneRevision(look);
  }

  @Override
  public LeaseTime leaseNow() {
    return log.leaseNow();
  }

  @Override
  public Durability durability() {
    return log.durability();
  }

  /** Does nothing, because other connections share the log. */
  @Override
  public void close() {}
}

package io.holdfast.kv.internal.engine.store;

import io.holdfast.kv.Capabilities.Durability;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.LeaseTime;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.engine.log.CommandLog;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** A log whose answers a test holds back, as a slow disk or a lost leader does. */
final class PausableLog implements CommandLog {
  private final CommandLog log;
  private final List<Runnable> held = new ArrayList<>();
  private boolean holding;

  PausableLog(CommandLog log) {
    this.log = log;
  }

  /** Holds back all further replies. */
  void hold() {
    holding = true;
  }

  /** Delivers the held replies, and stops holding. */
  void release() {
    holding = false;
    List.copyOf(held).forEach(Runnable::run);
    held.clear();
  }

  @Override
  public CompletableFuture<Outcome> submit(Command command) {
    return later(() -> log.submit(command));
  }

  @Override
  public CompletableFuture<Void> readBarrier() {
    return later(log::readBarrier);
  }

  @Override
  public <T> CompletableFuture<T> atOneRevision(Supplier<T> look) {
    return later(() -> log.atOneRevision(look));
  }

  @Override
  public LeaseTime leaseNow() {
    return log.leaseNow();
  }

  @Override
  public Durability durability() {
    return log.durability();
  }

  @Override
  public void close() {
    log.close();
    release();
  }

  private <T> CompletableFuture<T> later(Supplier<CompletableFuture<T>> call) {
    if (!holding) {
      return call.get();
    }
    var answer = new CompletableFuture<T>();
    held.add(() -> {
      CompletionStage<T> real = call.get();
      real.whenComplete((value, failure) -> {
        if (failure != null) {
          answer.completeExceptionally(failure);
        } else {
          answer.complete(value);
        }
      });
    });
    return answer;
  }
}

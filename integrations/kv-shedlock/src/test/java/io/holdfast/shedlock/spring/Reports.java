package io.holdfast.shedlock.spring;

import io.holdfast.kv.FencingToken;
import io.holdfast.shedlock.HoldfastLockProvider;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

@Component
class Reports {
  /** Represents the destination of a report. */
  interface Storage {
    void write(FencingToken token, String report);
  }

  private final Storage storage;

  Reports(Storage storage) {
    this.storage = storage;
  }

  @Scheduled(cron = "0 0 3 * * *")
  @SchedulerLock(name = "nightly-report", lockAtMostFor = "1h", lockAtLeastFor = "5m")
  public void nightly() {
    storage.write(HoldfastLockProvider.currentToken(), "all is well");
  }
}

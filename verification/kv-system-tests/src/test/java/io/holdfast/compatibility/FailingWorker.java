package io.holdfast.compatibility;

import io.holdfast.election.Partitions;
import io.holdfast.net.remote.RemoteStore;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/** A process whose partition keeps failing, so that it stores a note. Needs 0.5.0. */
public final class FailingWorker {
  static final String FAILURE = "no route to the tenant's database";

  private FailingWorker() {}

  /** Takes the server's URL. */
  public static void main(String[] arguments) throws InterruptedException {
    var store = RemoteStore.connect(LibraryClient.options(List.of(arguments)));
    Partitions.on(store, options -> options.leaseTtl(Duration.ofSeconds(2)))
        .of("tenants", List.of("tenant ü"))
        .run((partition, hold) -> {
          throw new IllegalStateException(FAILURE);
        });
    new CountDownLatch(1).await();
  }
}

package io.holdfast.net.remote.internal.connection;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.holdfast.net.remote.RemoteOptions;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class JnatsConnectorTest {
  @Test
  void shouldEndTheEventThreadWithoutWaitingForItsIdleTime() throws Exception {
    var options = RemoteOptions.to("nats://127.0.0.1:4222").build();
    var settings =
        new ConnectionSettings(
            options, List.of(), "unused", Optional.empty(), Optional.empty(), false, false);
    var connector = new JnatsConnector(settings, error -> {});
    ((JnatsExecutor) connector.events()).setKeepAliveTime(1, TimeUnit.DAYS);
    Thread beforeClose = connector.events().submit(Thread::currentThread).get();

    connector.close();
    Thread afterClose = connector.events().submit(Thread::currentThread).get();

    for (Thread thread : List.of(beforeClose, afterClose)) {
      thread.join(TimeUnit.SECONDS.toMillis(30));
      assertFalse(thread.isAlive());
    }
  }
}

package io.holdfast.samples;

import io.holdfast.config.ConfigView;
import io.holdfast.election.Elections;
import io.holdfast.kv.BucketConfig;
import io.holdfast.locks.Locks;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import java.time.Duration;

/** Opens one connection and shares it among locks, elections and configuration. */
public final class ConnectSample {
  private ConnectSample() {}

  /** Runs against the server given by {@code --url URL}, or an embedded one. */
  public static void main(String[] args) throws InterruptedException {
    try (var server = SampleServer.from(args)) {
      System.out.println(run(server.url()));
    }
  }

  static String run(String url) throws InterruptedException {
    try (var store = RemoteStore.connect(RemoteOptions.to(url).build());
        var locks = Locks.on(store);
        var elections = Elections.on(store);
        var config = ConfigView.on(store.openOrCreateBucket(BucketConfig.of("app-settings")))) {
      return serve(locks, elections, config) + " on " + store.capabilities().description();
    }
  }

  private static String serve(Locks locks, Elections elections, ConfigView config)
      throws InterruptedException {
    try (var held = locks.mutex("sample-connect").acquire(Duration.ofSeconds(10))) {
      return "'%s' is held, the election is called '%s', the greeting is '%s'"
          .formatted(
              held.name(),
              elections.election("sample-connect").name(),
              config.get("greeting").orElse("hello"));
    }
  }
}

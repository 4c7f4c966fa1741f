package example;

import io.holdfast.config.ConfigView;
import io.holdfast.election.Elections;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.locks.Locks;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.net.tls.ClientTls;
import io.holdfast.schedule.Job;
import io.holdfast.schedule.Jobs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Uses each recipe. The arguments are the directory of 'cluster init', and the URLs. */
public final class Client {
  private static final Duration LONG = Duration.ofSeconds(60);

  public static void main(String[] args) throws Exception {
    try (var admin = connect(Path.of(args[0]), args[1], "admin")) {
      admin.openOrCreateBucket(BucketConfig.of("settings")).put("limit", "7");
    }
    try (var store = connect(Path.of(args[0]), args[1], "app");
        var locks = Locks.on(store);
        var elections = Elections.on(store);
        var jobs = Jobs.on(store);
        var config = ConfigView.on(store.bucket("settings"));
        var held = locks.mutex("order").acquire(LONG);
        var term = elections.election("leader").campaign(Bytes.EMPTY)) {
      require(held.held(), "lock");
      require(term.isLeader(), "election");
      config.ready(LONG);
      require(config.value("limit", 0).get() == 7, "setting");
      var ran = new CountDownLatch(1);
      jobs.start(Job.every("tick", Duration.ofSeconds(1), run -> ran.countDown()));
      require(ran.await(LONG.toSeconds(), TimeUnit.SECONDS), "job");
    }
  }

  private static KeyValueStore connect(Path files, String urls, String user) throws Exception {
    return RemoteStore.connect(
        RemoteOptions.to(urls.split(","))
            .tls(ClientTls.SYSTEM.trust(files.resolve("ca.pem")))
            .user(user, Files.readString(files.resolve(user + ".password")).strip())
            .connectTimeout(LONG)
            .requestTimeout(LONG)
            .build());
  }

  private static void require(boolean works, String what) {
    if (!works) {
      throw new AssertionError("the " + what + " does not work");
    }
  }
}

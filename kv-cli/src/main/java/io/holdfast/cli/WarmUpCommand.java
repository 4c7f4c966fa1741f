package io.holdfast.cli;

import io.holdfast.cli.support.ExitCode;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.node.HoldfastNode;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * A hidden command that loads the server and client classes, so that the launcher can build a class
 * data sharing archive.
 */
@Command(
    name = "warm-up",
    hidden = true,
    description = "Load the classes that the launcher archives.")
final class WarmUpCommand implements Callable<Integer> {
  @Parameters(description = "An empty scratch directory, which is not deleted.")
  private Path directory = Path.of("");

  @Option(
      names = "--cluster",
      paramLabel = "DIR",
      description = "Also run a cluster in this new directory.")
  private @Nullable Path cluster;

  @Override
  public Integer call() throws Exception {
    try (var node = HoldfastNode.builder().data(directory).listen(0).http(0).start();
        var scheduler = ThreadScheduler.create("warm-up");
        var store =
            RemoteStore.connect(
                RemoteOptions.to(node.url().orElseThrow()).scheduler(scheduler).build())) {
      var bucket = store.createBucket(BucketConfig.of("warm-up"));
      long revision = bucket.create("key", Bytes.utf8("value"));
      bucket.update("key", Bytes.utf8("next"), revision);
      bucket.put("key", "value");
      bucket.get("key");
      bucket.delete("key");
      bucket.keys();
      bucket.watch(WatchOptions.all(), entry -> {}).close();
      String url = "--url=" + node.url().orElseThrow();
      Startup.prepare(new String[] {"kv"});
      Holdfast.run("kv", "put", url, "warm-up", "key", "value");
      Holdfast.run("kv", "get", url, "warm-up", "key");
      Holdfast.run("lock", url, "warm-up", "--", "true");
    }
    if (cluster != null) {
      new ClusterWarmUp(cluster).run();
    }
    return ExitCode.DONE;
  }
}

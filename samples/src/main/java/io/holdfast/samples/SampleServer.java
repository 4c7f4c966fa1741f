package io.holdfast.samples;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.node.HoldfastNode;
import java.util.Optional;

/**
 * The server that a sample uses: the one given by {@code --url URL}, or an embedded in-memory one.
 *
 * @param url the client URL
 * @param own the embedded server, if any, which is closed with the sample
 */
record SampleServer(String url, Optional<HoldfastNode> own) implements AutoCloseable {
  /** Selects or starts a server according to a sample's arguments. */
  static SampleServer from(String... args) {
    if (args.length == 2 && args[0].equals("--url")) {
      return new SampleServer(args[1], Optional.empty());
    }
    if (args.length > 0) {
      throw new IllegalArgumentException(
          "unexpected arguments "
              + String.join(" ", args)
              + ": use --url URL, or none for an embedded server");
    }
    var node = HoldfastNode.builder().memory().listen(0).start();
    return new SampleServer(node.url().orElseThrow(), Optional.of(node));
  }

  /** Opens a new connection, as a separate process would. */
  KeyValueStore connect() throws InterruptedException {
    return connect(url);
  }

  static KeyValueStore connect(String url) throws InterruptedException {
    return RemoteStore.connect(RemoteOptions.to(url).build());
  }

  /** Recreates a bucket to remove data from earlier runs. */
  static Bucket emptyBucket(KeyValueStore store, BucketConfig config) throws InterruptedException {
    store.deleteBucket(config.name());
    return store.createBucket(config);
  }

  @Override
  public void close() {
    own.ifPresent(HoldfastNode::close);
  }
}

package io.holdfast.cli;

import io.holdfast.node.HoldfastNode;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.Map;

/** Loads this build again under another version, so that a node reports another release. */
final class OtherRelease extends URLClassLoader {
  static final String VERSION = "0.0.9";

  OtherRelease() throws IOException {
    super(new URL[0], ClassLoader.getPlatformClassLoader());
    definePackage("io.holdfast.raft.internal.cluster", null, null, null, null, VERSION, null, null);
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      addURL(Path.of(entry).toUri().toURL());
    }
  }

  /** Starts the founding member that has the name of its directory. */
  AutoCloseable start(Path data, Map<String, InetSocketAddress> peers)
      throws ReflectiveOperationException {
    return (AutoCloseable)
        loadClass(Member.class.getName())
            .getMethod("start", Path.class, Map.class)
            .invoke(null, data, peers);
  }

  /** Runs inside the loader. */
  public static final class Member {
    private Member() {}

    public static AutoCloseable start(Path data, Map<String, InetSocketAddress> peers) {
      Thread thread = Thread.currentThread();
      ClassLoader before = thread.getContextClassLoader();
      thread.setContextClassLoader(Member.class.getClassLoader());
      try {
        return HoldfastNode.builder()
            .data(data)
            .node(data.getFileName().toString())
            .cluster(peers)
            .newCluster()
            .start();
      } finally {
        thread.setContextClassLoader(before);
      }
    }
  }
}

package io.holdfast.cli.bench.process;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;

/**
 * A TCP proxy that delays each direction by a fixed time, without limiting its rate. Thread-safe.
 */
final class DelayProxy implements AutoCloseable {
  private static final int CHUNK_BYTES = 64 << 10;
  private static final int MAX_CHUNKS = 1024;

  private final ServerSocket listener = new ServerSocket();
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private final InetSocketAddress target;
  private final long delayNanos;

  /** Bytes in transit. An empty chunk ends the stream. */
  private static final class Chunk {
    final byte[] bytes;
    final long dueNanos;

    Chunk(byte[] bytes, long dueNanos) {
      this.bytes = bytes;
      this.dueNanos = dueNanos;
    }
  }

  DelayProxy(InetSocketAddress address, InetSocketAddress target, Duration delay)
      throws IOException {
    this.target = target;
    this.delayNanos = delay.toNanos();
    try {
      listener.bind(address, 1024);
    } catch (IOException e) {
      listener.close();
      throw e;
    }
    start(this::accept);
  }

  private void accept() {
    while (!listener.isClosed()) {
      var server = new Socket();
      Socket client = server;
      try {
        client = listener.accept();
        sockets.add(client);
        sockets.add(server);
        server.connect(target);
        forward(client, server);
        forward(server, client);
      } catch (IOException refusedOrClosed) {
        drop(client, server);
      }
    }
  }

  private void forward(Socket from, Socket to) throws IOException {
    to.setTcpNoDelay(true);
    BlockingQueue<Chunk> inTransit = new ArrayBlockingQueue<>(MAX_CHUNKS);
    start(() -> receive(from, inTransit));
    start(() -> deliver(inTransit, from, to));
  }

  private void receive(Socket from, BlockingQueue<Chunk> inTransit) {
    var buffer = new byte[CHUNK_BYTES];
    int length;
    do {
      try {
        length = Math.max(0, from.getInputStream().read(buffer));
      } catch (IOException closed) {
        length = 0;
      }
      try {
        inTransit.put(new Chunk(Arrays.copyOf(buffer, length), System.nanoTime() + delayNanos));
      } catch (InterruptedException e) {
        return;
      }
    } while (length > 0);
  }

  private void deliver(BlockingQueue<Chunk> inTransit, Socket from, Socket to) {
    try {
      for (Chunk chunk = inTransit.take(); chunk.bytes.length > 0; chunk = inTransit.take()) {
        while (chunk.dueNanos - System.nanoTime() > 0) {
          LockSupport.parkNanos(chunk.dueNanos - System.nanoTime());
        }
        to.getOutputStream().write(chunk.bytes);
      }
    } catch (IOException | InterruptedException ended) {
      // The connection is closed below.
    }
    drop(from, to);
    inTransit.clear();
  }

  private void drop(Socket... pair) {
    for (Socket socket : pair) {
      sockets.remove(socket);
      closeQuietly(socket);
    }
  }

  private static void start(Runnable task) {
    var thread = new Thread(task, "holdfast-bench-delay");
    thread.setDaemon(true);
    thread.start();
  }

  private static void closeQuietly(Closeable socket) {
    try {
      socket.close();
    } catch (IOException ignored) {
      // Nothing is left to release.
    }
  }

  @Override
  public void close() {
    closeQuietly(listener);
    sockets.forEach(this::drop);
  }
}

package io.holdfast.raft;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A way over loopback to one address that carries so many bytes a second in each direction. Its
 * connections share that fairly, as on a network: each has one piece on its way at a time.
 */
final class ThrottlingProxy implements AutoCloseable {
  private static final int CHUNK_BYTES = 16 << 10;

  private final InetSocketAddress to;
  private final ServerSocket listening;
  private final Set<Socket> open = ConcurrentHashMap.newKeySet();
  private final Direction there;
  private final Direction back;

  /** When the next piece of a direction may arrive. Guarded by its monitor. */
  private static final class Direction {
    private final long bytesPerSecond;
    private long free = System.nanoTime();

    Direction(long bytesPerSecond) {
      this.bytesPerSecond = bytesPerSecond;
    }

    synchronized long reserve(int bytes) {
      free =
          Math.max(free, System.nanoTime()) + TimeUnit.SECONDS.toNanos(1) * bytes / bytesPerSecond;
      return free;
    }
  }

  ThrottlingProxy(InetSocketAddress to, long bytesPerSecond) throws IOException {
    this.to = to;
    this.there = new Direction(bytesPerSecond);
    this.back = new Direction(bytesPerSecond);
    this.listening = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    start(this::accept);
  }

  /** Where it begins. */
  InetSocketAddress address() {
    return (InetSocketAddress) listening.getLocalSocketAddress();
  }

  private static void start(Runnable work) {
    var thread = new Thread(work, "slow-way");
    thread.setDaemon(true);
    thread.start();
  }

  private void accept() {
    try {
      while (!listening.isClosed()) {
        Socket from = keep(listening.accept());
        Socket on = keep(new Socket(to.getAddress(), to.getPort()));
        start(() -> carry(from, on, there));
        start(() -> carry(on, from, back));
      }
    } catch (IOException closed) {
      close();
    }
  }

  private Socket keep(Socket socket) throws IOException {
    open.add(socket);
    socket.setTcpNoDelay(true);
    return socket;
  }

  private void carry(Socket from, Socket on, Direction direction) {
    try (from;
        on) {
      InputStream in = from.getInputStream();
      OutputStream out = on.getOutputStream();
      var piece = new byte[CHUNK_BYTES];
      for (int read = in.read(piece); read >= 0; read = in.read(piece)) {
        long arrives = direction.reserve(read);
        for (long left = arrives - System.nanoTime();
            left > 0;
            left = arrives - System.nanoTime()) {
          LockSupport.parkNanos(left);
        }
        out.write(piece, 0, read);
      }
    } catch (IOException closed) {
      // One end is gone, and so is the other one.
    } finally {
      open.remove(from);
      open.remove(on);
    }
  }

  @Override
  public void close() {
    try {
      listening.close();
      for (Socket each : open) {
        each.close();
      }
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }
}

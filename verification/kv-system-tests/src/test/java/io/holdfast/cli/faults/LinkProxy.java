package io.holdfast.cli.faults;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * One direction of the way between two nodes: the connections that one of them makes to the other.
 * Thread-safe: its state is volatile, its connections a concurrent set.
 */
final class LinkProxy implements AutoCloseable {
  private static final int BUFFER = 64 * 1024;

  private final ServerSocket listening;
  private final InetSocketAddress target;
  private final Set<Socket> open = ConcurrentHashMap.newKeySet();
  private final Set<Socket> forgotten = ConcurrentHashMap.newKeySet();
  private volatile boolean requestsHeld;
  private volatile boolean answersHeld;
  private volatile int delayMillis;
  private volatile boolean closed;

  LinkProxy(InetSocketAddress at, InetSocketAddress target) throws IOException {
    this.target = target;
    this.listening = new ServerSocket(at.getPort(), 50, at.getAddress());
    start("accept", this::accept);
  }

  /** Nothing passes either way; connections stay, as where packets are dropped. */
  void hold() {
    requestsHeld = true;
    answersHeld = true;
  }

  /** Nothing passes on the present connections, as after a firewall restart. New ones work. */
  void forget() {
    forgotten.addAll(open);
  }

  /** Requests arrive, answers do not. */
  void holdAnswers() {
    answersHeld = true;
  }

  /** Everything passes so much later. */
  void delay(int millis) {
    delayMillis = millis;
  }

  /** Everything passes again; {@code reset}: over new connections. */
  void heal(boolean reset) {
    delayMillis = 0;
    if (reset) {
      cut();
    }
    forgotten.forEach(LinkProxy::closeQuietly);
    forgotten.clear();
    requestsHeld = false;
    answersHeld = false;
  }

  /** Breaks the connections there are. */
  void cut() {
    open.forEach(LinkProxy::closeQuietly);
  }

  private void accept() {
    while (!closed) {
      try {
        Socket from = listening.accept();
        open.add(from);
        start("connect", () -> join(from));
      } catch (IOException ended) {
        return;
      }
    }
  }

  private void join(Socket from) {
    try {
      var to = new Socket(target.getAddress(), target.getPort());
      to.setTcpNoDelay(true);
      from.setTcpNoDelay(true);
      open.add(to);
      start("requests", () -> pump(from, to, true));
      pump(to, from, false);
    } catch (IOException unreachable) {
      closeQuietly(from);
    }
    open.remove(from);
  }

  private void pump(Socket from, Socket to, boolean requests) {
    var buffer = new byte[BUFFER];
    try (InputStream in = from.getInputStream();
        OutputStream out = to.getOutputStream()) {
      for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
        if (delayMillis > 0) {
          TimeUnit.MILLISECONDS.sleep(delayMillis); // the fault itself
        }
        while ((requests ? requestsHeld : answersHeld) || forgotten.contains(from)) {
          TimeUnit.MILLISECONDS.sleep(5); // the fault itself
        }
        out.write(buffer, 0, read);
        out.flush();
      }
    } catch (IOException broken) {
      // As any connection: whoever uses it makes another one.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      closeQuietly(from);
      closeQuietly(to);
      open.remove(to);
    }
  }

  private static void start(String name, Runnable task) {
    var thread = new Thread(task, "link-" + name);
    thread.setDaemon(true);
    thread.start();
  }

  private static void closeQuietly(Socket socket) {
    try {
      socket.close();
    } catch (IOException alreadyGone) {
      // It is to be gone.
    }
  }

  @Override
  public void close() throws IOException {
    closed = true;
    listening.close();
    cut();
  }
}

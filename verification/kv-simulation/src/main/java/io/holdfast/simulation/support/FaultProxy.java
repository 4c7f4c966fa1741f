package io.holdfast.simulation.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * A TCP proxy that delays, holds or loses bytes and cuts connections. Requests flow from the client
 * to the target, and replies flow back. Faults may be set from any thread.
 */
public final class FaultProxy implements AutoCloseable {
  private static final int CHUNK_BYTES = 64 << 10;
  private static final int THROTTLED_CHUNK_BYTES = 16 << 10;

  private static final int MAX_SMALL_PACKET_BYTES = 1400;

  /** What happens to replies. */
  public enum Replies {
    /** They are forwarded. */
    PASS,
    /** They are discarded, and the connection stays open. */
    LOSE,
    /** The next one resets its connection; later ones pass. */
    CUT
  }

  private final InetSocketAddress target;
  private final ServerSocket listener;
  private final Direction fromClients = new Direction();
  private final Direction fromTarget = new Direction();
  private final Set<Socket> stalled = ConcurrentHashMap.newKeySet();
  private final AtomicInteger connections = new AtomicInteger();
  private volatile Replies replies = Replies.PASS;
  private volatile String awaitedText = "";
  private volatile CountDownLatch affected = new CountDownLatch(1);
  private volatile boolean refusing;
  private volatile int delayMillis;

  /** The sockets that one direction reads from, and the bandwidth that they share. */
  private static final class Direction {
    final Set<Socket> sources = ConcurrentHashMap.newKeySet();
    volatile boolean held;
    volatile long bytesPerSecond;

    /** How long a connection stalls at its first large packet, or 0 if those pass. */
    volatile long largePacketNanos;

    private long freeAt = System.nanoTime();

    /** Reserves transmission time, and returns the nanoseconds until it ends. */
    synchronized long reserve(long nanos) {
      long now = System.nanoTime();
      freeAt = now + Math.max(0, freeAt - now) + nanos;
      return freeAt - now;
    }
  }

  /** Forwards a free loopback port to a loopback port. */
  public FaultProxy(int targetPort) {
    this(new InetSocketAddress(InetAddress.getLoopbackAddress(), targetPort));
  }

  /** Forwards a free loopback port to {@code target}. */
  public FaultProxy(InetSocketAddress target) {
    this(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), target);
  }

  /** Forwards {@code address} to {@code target}. */
  public FaultProxy(InetSocketAddress address, InetSocketAddress target) {
    this.target = target;
    try {
      listener = new ServerSocket(address.getPort(), 50, address.getAddress());
    } catch (IOException e) {
      throw new UncheckedIOException("cannot listen on " + address, e);
    }
    start(this::accept);
  }

  public InetSocketAddress address() {
    return (InetSocketAddress) listener.getLocalSocketAddress();
  }

  public String url() {
    return "nats://" + listener.getInetAddress().getHostAddress() + ":" + listener.getLocalPort();
  }

  /** Returns the number of connections accepted so far. */
  public int connections() {
    return connections.get();
  }

  /** Sets what happens to replies from now on. */
  public void replies(Replies treatment) {
    affected = new CountDownLatch(1);
    replies = treatment;
  }

  /** Lets replies pass, and makes {@link #awaitAffected} wait for one that contains a text. */
  public void watchFor(String text) {
    replies(Replies.PASS);
    awaitedText = text;
  }

  /** Waits until a reply was lost or cut, or contained the text of {@link #watchFor}. */
  public void awaitAffected() throws InterruptedException {
    if (!affected.await(10, TimeUnit.SECONDS)) {
      throw new AssertionError("no reply was lost, cut or matched within 10 s");
    }
  }

  /** Holds both directions and keeps connections open, as when packets are dropped. */
  public void hold() {
    fromClients.held = true;
    fromTarget.held = true;
  }

  /** Holds requests, and forwards replies. */
  public void holdRequests() {
    fromClients.held = true;
  }

  /** Ends holds, and no other fault. */
  public void release() {
    fromClients.held = false;
    fromTarget.held = false;
  }

  /** Holds replies, and forwards requests. */
  public void holdReplies() {
    fromTarget.held = true;
  }

  /** Stops reading requests on the current connections. New connections work. */
  public void stallRequests() {
    stalled.addAll(fromClients.sources);
  }

  /** Stops both directions of the current connections, as a restarted firewall does. */
  public void stallConnections() {
    stallRequests();
    stalled.addAll(fromTarget.sources);
  }

  /** Delays each chunk. */
  public void delay(int millis) {
    delayMillis = millis;
  }

  /** Limits the rate of each direction, which all connections share. */
  public void throttle(long bytesPerSecond) {
    throttleRequests(bytesPerSecond);
    throttleReplies(bytesPerSecond);
  }

  /** Limits the rate of requests alone. */
  public void throttleRequests(long bytesPerSecond) {
    fromClients.bytesPerSecond = bytesPerSecond;
  }

  /** Limits the rate of replies alone. */
  public void throttleReplies(long bytesPerSecond) {
    fromTarget.bytesPerSecond = bytesPerSecond;
  }

  /**
   * Acts like a path with too small an MTU: the requests of each connection stop at their first
   * large packet, until {@link #heal} or until the sender would have tried smaller ones, after
   * {@code probing}.
   */
  public void dropLargeRequests(Duration probing) {
    fromClients.largePacketNanos = probing.toNanos();
  }

  /** Like {@link #dropLargeRequests}, for replies. */
  public void dropLargeReplies(Duration probing) {
    fromTarget.largePacketNanos = probing.toNanos();
  }

  /** Resets new connections. */
  public void refuseConnections() {
    refusing = true;
  }

  /** Resets current and new connections. */
  public void partition() {
    refuseConnections();
    cut();
  }

  /** Resets the current connections. */
  public void cut() {
    fromClients.sources.forEach(FaultProxy::reset);
    fromTarget.sources.forEach(FaultProxy::reset);
  }

  /** Ends holds, delays, throttling, packet loss and refusals, and resets stalled connections. */
  public void heal() {
    stalled.forEach(FaultProxy::reset);
    stalled.clear();
    delayMillis = 0;
    throttle(0);
    dropLargeRequests(Duration.ZERO);
    dropLargeReplies(Duration.ZERO);
    release();
    refusing = false;
  }

  private void accept() {
    try {
      while (!listener.isClosed()) {
        Socket client = listener.accept();
        // Registered first, so that a concurrent partition() cannot miss it.
        fromClients.sources.add(client);
        start(() -> serve(client));
      }
    } catch (IOException closed) {
      cut();
    }
  }

  private void serve(Socket client) {
    var server = new Socket();
    try {
      if (!refusing) {
        connections.incrementAndGet();
        server.connect(target);
        client.setTcpNoDelay(true);
        server.setTcpNoDelay(true);
        fromTarget.sources.add(server);
        start(() -> forward(client, server, fromClients));
        forward(server, client, fromTarget);
      }
    } catch (IOException unreachable) {
      // The reset below reports it to the client.
    } finally {
      reset(client);
      reset(server);
      fromClients.sources.remove(client);
      fromTarget.sources.remove(server);
    }
  }

  private void forward(Socket from, Socket to, Direction direction) {
    var chunk = new byte[CHUNK_BYTES];
    boolean probed = false;
    try (from;
        to) {
      for (int length = read(from, direction, chunk);
          length >= 0;
          length = read(from, direction, chunk)) {
        if (!probed && length > MAX_SMALL_PACKET_BYTES) {
          probed = awaitProbing(from, direction);
        }
        awaitDelivery(from, direction, length);
        if (direction == fromTarget) {
          reply(chunk, length, to);
        } else {
          to.getOutputStream().write(chunk, 0, length);
        }
      }
    } catch (IOException | InterruptedException ended) {
      // Both sockets are closed.
    }
  }

  /** Returns whether the sender has switched to small packets, which it then keeps. */
  private static boolean awaitProbing(Socket from, Direction direction)
      throws InterruptedException {
    long start = System.nanoTime();
    while (System.nanoTime() - start < direction.largePacketNanos && !from.isClosed()) {
      TimeUnit.MILLISECONDS.sleep(5);
    }
    return direction.largePacketNanos > 0;
  }

  /** Small chunks let connections share a limited rate fairly. */
  private static int read(Socket from, Direction direction, byte[] chunk) throws IOException {
    int max = direction.bytesPerSecond > 0 ? THROTTLED_CHUNK_BYTES : chunk.length;
    return from.getInputStream().read(chunk, 0, max);
  }

  private void awaitDelivery(Socket from, Direction direction, int length)
      throws InterruptedException, IOException {
    long rate = direction.bytesPerSecond;
    long nanos = rate > 0 ? direction.reserve(TimeUnit.SECONDS.toNanos(length) / rate) : 0;
    long due = System.nanoTime() + nanos + TimeUnit.MILLISECONDS.toNanos(delayMillis);
    while (due - System.nanoTime() > 0) {
      LockSupport.parkNanos(due - System.nanoTime());
    }
    while ((direction.held || stalled.contains(from)) && !from.isClosed()) {
      TimeUnit.MILLISECONDS.sleep(5);
    }
    if (from.isClosed()) {
      throw new IOException("the connection was cut");
    }
  }

  private void reply(byte[] chunk, int length, Socket client) throws IOException {
    Replies treatment = replies;
    CountDownLatch waiting = affected; // Read second, because replies() writes it first.
    if (treatment == Replies.CUT) {
      replies = Replies.PASS;
      reset(client);
    } else if (treatment == Replies.PASS) {
      client.getOutputStream().write(chunk, 0, length);
    }
    if (treatment != Replies.PASS || containsAwaitedText(chunk, length)) {
      waiting.countDown();
    }
  }

  private boolean containsAwaitedText(byte[] chunk, int length) {
    String text = awaitedText;
    return !text.isEmpty()
        && new String(chunk, 0, length, StandardCharsets.ISO_8859_1).contains(text);
  }

  private static void reset(Socket socket) {
    try (socket) {
      socket.setSoLinger(true, 0);
    } catch (IOException alreadyClosed) {
      // Nothing is left to reset.
    }
  }

  private static void start(Runnable task) {
    var thread = new Thread(task, "fault-proxy");
    thread.setDaemon(true);
    thread.start();
  }

  @Override
  public void close() {
    try {
      listener.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    cut();
  }
}

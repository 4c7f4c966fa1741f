package io.holdfast.net.remote.internal.connection;

import io.nats.client.Options;
import io.nats.client.impl.SocketDataPort;
import java.io.IOException;
import java.net.Socket;
import org.jspecify.annotations.Nullable;

/**
 * The socket of a {@link JnatsConnection}. jnats alone cannot reset a socket at once, report its
 * traffic, or verify a host name at a chosen address. Public because jnats creates it by
 * reflection.
 */
public final class AbortableDataPort extends SocketDataPort {
  /** The connection that uses a port. It is found through the options, as their error listener. */
  interface Owner {
    void attach(AbortableDataPort port);

    /** Returns the name that the server's certificate must have. */
    String hostName();

    /** Called on the reading thread when the socket has closed. */
    void endOfInput();
  }

  private @Nullable Owner owner;

  /** The socket beneath TLS, whose close neither blocks nor flushes. */
  private volatile @Nullable Socket plain;

  private volatile long received;
  private volatile boolean aborted;

  /** Creates a port that is not connected. */
  public AbortableDataPort() {}

  @Override
  public void afterConstruct(Options options) {
    owner = (Owner) options.getErrorListener();
    owner.attach(this);
  }

  @Override
  public void upgradeToSecure() throws IOException {
    plain = socket;
    if (owner != null) {
      host = owner.hostName();
    }
    super.upgradeToSecure();
  }

  @Override
  @SuppressWarnings("NonAtomicVolatileUpdate") // one thread reads at a time
  public int read(byte[] buffer, int offset, int length) throws IOException {
    int count = -1;
    try {
      // An abort can precede the creation of the socket.
      count = aborted ? -1 : super.read(buffer, offset, length);
      received += Math.max(0, count);
      return count;
    } finally {
      if (count < 0 && owner != null) {
        owner.endOfInput();
      }
    }
  }

  /** Returns the number of bytes read. */
  long received() {
    return received;
  }

  /** Resets the socket, which also discards what the operating system has yet to send. */
  void abort() {
    aborted = true;
    Socket target = plain == null ? socket : plain;
    if (target != null) {
      try (target) {
        target.setSoLinger(true, 0);
      } catch (IOException alreadyClosed) {
        // Nothing is left to discard.
      }
    }
  }
}

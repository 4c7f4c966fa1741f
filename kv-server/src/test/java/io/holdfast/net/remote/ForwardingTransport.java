package io.holdfast.net.remote;

import io.holdfast.net.remote.internal.connection.Overdue;
import io.holdfast.net.remote.internal.connection.SeenRevisions;
import io.holdfast.net.remote.internal.connection.Transport;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Forwards to a real transport. Tests override the calls that they alter. */
public abstract class ForwardingTransport implements Transport {
  private final Transport real;

  public ForwardingTransport(Transport real) {
    this.real = real;
  }

  @Override
  public CompletionStage<Incoming> request(Outgoing message) {
    return real.request(message);
  }

  @Override
  public void publish(String to) {
    real.publish(to);
  }

  /** Subscribes on the active connection. */
  public Subscription subscribe(String to, Consumer<Incoming> receiver) {
    return real.route(true).subscribe(to, receiver);
  }

  /** Returns the active connection, through the methods of this class. */
  @Override
  public Route route(boolean awaited) {
    Route active = real.route(true);
    return new Route() {
      @Override
      public CompletionStage<Incoming> request(Outgoing message) {
        return ForwardingTransport.this.request(message);
      }

      @Override
      public void publish(String to) {
        ForwardingTransport.this.publish(to);
      }

      @Override
      public Subscription subscribe(String to, Consumer<Incoming> receiver) {
        return ForwardingTransport.this.subscribe(to, receiver);
      }

      @Override
      public boolean isLost() {
        return active.isLost();
      }

      @Override
      public void suspect() {
        active.suspect();
      }
    };
  }

  @Override
  public String inbox() {
    return real.inbox();
  }

  @Override
  public void addListener(Listener listener) {
    real.addListener(listener);
  }

  @Override
  public void checkServer(Overdue overdue) {
    real.checkServer(overdue);
  }

  @Override
  public void writeTimedOut() {
    real.writeTimedOut();
  }

  @Override
  public boolean awaitsLeader() {
    return real.awaitsLeader();
  }

  @Override
  public boolean connected() {
    return real.connected();
  }

  @Override
  public SeenRevisions seen() {
    return real.seen();
  }

  @Override
  public String disconnectReason() {
    return real.disconnectReason();
  }

  @Override
  public long maxPayload() {
    return real.maxPayload();
  }

  @Override
  public String serverVersion() {
    return real.serverVersion();
  }

  @Override
  public String url() {
    return real.url();
  }

  @Override
  public void close() {
    real.close();
  }

  @Override
  public ServerKind serverKind() {
    return real.serverKind();
  }
}

package io.holdfast.net.remote;

import io.holdfast.net.remote.internal.connection.Overdue;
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

  @Override
  public Subscription subscribe(String to, Consumer<Incoming> receiver) {
    return real.subscribe(to, receiver);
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
  public void answered(long tookNanos) {
    real.answered(tookNanos);
  }

  @Override
  public boolean isSlow() {
    return real.isSlow();
  }

  @Override
  public boolean connected() {
    return real.connected();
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

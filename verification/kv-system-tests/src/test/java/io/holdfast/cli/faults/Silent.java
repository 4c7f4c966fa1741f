package io.holdfast.cli.faults;

import io.nats.client.Connection;
import io.nats.client.Consumer;
import io.nats.client.ErrorListener;

/** Suppresses reports of lost connections, which the mix causes on purpose. */
final class Silent implements ErrorListener {
  @Override
  public void errorOccurred(Connection connection, String error) {}

  @Override
  public void exceptionOccurred(Connection connection, Exception exception) {}

  @Override
  public void slowConsumerDetected(Connection connection, Consumer consumer) {}
}

package io.holdfast.cli.faults;

import io.nats.client.Connection;
import io.nats.client.Consumer;
import io.nats.client.ErrorListener;

/** Lost connections are what the mix is about: nobody needs to be told of each. */
final class Silent implements ErrorListener {
  @Override
  public void errorOccurred(Connection connection, String error) {}

  @Override
  public void exceptionOccurred(Connection connection, Exception exception) {}

  @Override
  public void slowConsumerDetected(Connection connection, Consumer consumer) {}
}

package io.holdfast.net.remote.internal.connection;

import io.holdfast.kv.time.Scheduler;
import io.holdfast.net.remote.FakeTransport;
import io.holdfast.net.remote.ForwardingTransport;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.internal.connection.SimulatedServers.Link;
import io.holdfast.net.remote.internal.request.RemoteListener;
import io.holdfast.net.remote.internal.request.Requester;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletionStage;

/** The real failover and retry logic of one client, connected as by the real transport. */
final class SimulatedClient {
  final Failover<Link> failover;
  final Requester requester;

  SimulatedClient(
      RemoteOptions options, SimulatedServers servers, Scheduler scheduler, Random random) {
    var settings =
        new ConnectionSettings(
            options,
            options.urls().stream().map(ServerUrl::of).toList(),
            "servers",
            Optional.empty(),
            Optional.empty(),
            false,
            false);
    this.failover = new Failover<>(settings, servers, scheduler, random, this::reconnected);
    this.requester =
        new Requester(new SimulatedTransport(), scheduler, options, RemoteListener.NONE);
  }

  Link current() {
    return Objects.requireNonNull(failover.current());
  }

  private void reconnected() {
    requester.reconnected();
  }

  private final class SimulatedTransport extends ForwardingTransport {
    SimulatedTransport() {
      super(new FakeTransport());
    }

    @Override
    public CompletionStage<Incoming> request(Outgoing message) {
      return current().request(message);
    }

    @Override
    public boolean connected() {
      return failover.isConnected();
    }

    @Override
    public void checkServer(Overdue overdue) {
      failover.onOverdue(overdue);
    }

    @Override
    public void answered(long tookNanos) {
      failover.slowness().answered(tookNanos);
    }

    @Override
    public boolean isSlow() {
      return failover.slowness().isSlow();
    }
  }
}

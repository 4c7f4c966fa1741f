package io.holdfast.net.remote.internal.connection;

import io.holdfast.kv.time.Scheduler;
import io.holdfast.net.remote.FakeTransport;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.internal.connection.SimulatedServers.Connection;
import io.holdfast.net.remote.internal.login.ServerUrl;
import io.holdfast.net.remote.internal.request.RemoteListener;
import io.holdfast.net.remote.internal.request.Requester;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletionStage;

/** The real failover and retry logic of one client, connected as by the real transport. */
final class SimulatedClient {
  final LinkPool<Connection> pool;
  final Requester requester;

  /** How often calls have changed their connection. */
  int moves;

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
    this.pool = new LinkPool<>(settings, servers, scheduler, random, new Events());
    this.requester =
        new Requester(new SimulatedTransport(), scheduler, options, RemoteListener.NONE, random);
  }

  Connection current() {
    return pool.inUse().calls();
  }

  boolean isConnected() {
    return pool.inUse().connected();
  }

  private final class Events implements Transport.Listener {
    @Override
    public void reconnected() {
      moves++;
      requester.reconnected();
    }

    @Override
    public void linksChanged() {
      requester.linksChanged();
    }

    @Override
    public void serverError(String text) {}
  }

  private final class SimulatedTransport extends FakeTransport {
    @Override
    public CompletionStage<Incoming> request(Outgoing message) {
      return current().request(message);
    }

    @Override
    public boolean connected() {
      return isConnected();
    }

    @Override
    public void checkServer(Overdue overdue) {
      pool.onOverdue(overdue);
    }

    @Override
    public void writeTimedOut() {
      pool.onWriteTimedOut();
    }

    @Override
    public boolean awaitsLeader() {
      return pool.inUse().awaitsLeader();
    }

    @Override
    public ServerKind serverKind() {
      return current().identity().holdfast() ? ServerKind.HOLDFAST : ServerKind.NATS_CLUSTER;
    }
  }
}

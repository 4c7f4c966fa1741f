package io.holdfast.bench.peers;

import io.holdfast.cli.bench.target.BenchTarget;
import io.holdfast.cli.bench.target.Durability;
import io.holdfast.cli.bench.target.ServerKind;
import io.holdfast.cli.support.FreePorts;
import io.holdfast.cli.support.ProcessWorkspace;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Starts one Redis server with {@code appendfsync always}, so it syncs before replying. */
public final class RedisServer implements ServerKind {
  private static final Executable PROGRAM = new Executable("redis-server");

  @Override
  public String name() {
    return "redis";
  }

  @Override
  public Durability durability() {
    return Durability.FSYNC;
  }

  @Override
  public Optional<String> missing() {
    return PROGRAM.missing();
  }

  @Override
  public BenchTarget start(ProcessWorkspace place, Path data, int nodes) throws Exception {
    int port = FreePorts.find(1).get(0);
    Process process =
        PROGRAM.start(
            place,
            data,
            port,
            List.of(
                "--port",
                Integer.toString(port),
                "--bind",
                "127.0.0.1",
                "--dir",
                data.toString(),
                "--appendonly",
                "yes",
                "--appendfsync",
                "always",
                "--save",
                ""));
    String address = place.network().route(port);
    return new StartedPeer(
        this,
        place,
        Executable.log(data),
        List.of(process),
        false,
        () -> new RedisClient(URI.create("redis://" + address)));
  }
}

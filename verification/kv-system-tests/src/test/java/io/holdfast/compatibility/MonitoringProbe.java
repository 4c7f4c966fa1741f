package io.holdfast.compatibility;

import io.holdfast.config.ConfigView;
import io.holdfast.election.Elections;
import io.holdfast.election.Partitions;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.HoldfastException;
import io.holdfast.locks.Leases;
import io.holdfast.locks.Locks;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.node.HoldfastNode;
import io.holdfast.schedule.Jobs;
import io.holdfast.testkit.Eventually;
import io.holdfast.testkit.OwnAddress;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Records the HTTP routes of a node and the meters of a node, a client and every recipe. */
final class MonitoringProbe {
  private MonitoringProbe() {}

  static void run(Surface surface, Path directory) throws Exception {
    routes(surface, HoldfastNode.builder().data(directory.resolve("routes")));
    routes(
        surface,
        HoldfastNode.builder()
            .data(directory.resolve("cluster-routes"))
            .node("n1")
            .cluster(Map.of("n1", OwnAddress.choose().free(1).get(0)))
            .newCluster());
    meters(surface, directory);
  }

  private static void routes(Surface surface, HoldfastNode.Builder builder) throws Exception {
    try (var node = builder.listen(0).http(0).start()) {
      Eventually.once(
          Client.TIMEOUT,
          HoldfastException.class,
          () -> node.store().openOrCreateBucket(BucketConfig.of("b")).put("k", "v"));
      var http = HttpClient.newHttpClient();
      for (String route : List.of("/healthz", "/readyz", "/metrics", "/status", "/ui")) {
        var request =
            HttpRequest.newBuilder(URI.create(node.httpUrl().orElseThrow() + route))
                .timeout(Client.TIMEOUT)
                .build();
        var text = HttpResponse.BodyHandlers.ofString();
        Eventually.until(Client.TIMEOUT, route, () -> http.send(request, text).statusCode() != 503);
        HttpResponse<String> response = http.send(request, text);
        String type =
            response.headers().firstValue("Content-Type").orElse("").replaceAll(";.*", "");
        surface.add("route GET " + route + " " + response.statusCode() + " " + type);
        if (type.equals("application/json")) {
          surface.addJson(route, response.body());
        }
        response
            .body()
            .lines()
            .filter(line -> line.startsWith("# TYPE holdfast_"))
            .forEach(line -> surface.add(line.replace("# TYPE", "prometheus")));
      }
    }
  }

  private static void meters(Surface surface, Path directory) throws Exception {
    var registry = new SimpleMeterRegistry();
    try (var node =
            HoldfastNode.builder()
                .data(directory.resolve("meters"))
                .listen(0)
                .meters(registry)
                .start();
        var store =
            RemoteStore.connect(
                RemoteOptions.to(node.url().orElseThrow())
                    .connectionName("c")
                    .connectTimeout(Client.TIMEOUT)
                    .meters(registry)
                    .build());
        var locks = Locks.on(node.store(), options -> options.meters(registry));
        var elections = Elections.on(store, options -> options.meters(registry));
        var leases = Leases.on(store, options -> options.meters(registry));
        var partitions = Partitions.on(store, options -> options.meters(registry));
        var jobs = Jobs.on(node.store(), options -> options.meters(registry));
        var config =
            ConfigView.on(
                node.store().createBucket(BucketConfig.of("b")),
                options -> options.meters(registry))) {
      locks.mutex("l").acquire(Client.TIMEOUT).release();
      leases.grant(Client.TIMEOUT);
      leases.group("g").join(Bytes.EMPTY);
      elections.election("e").campaign(Bytes.EMPTY);
      StoredPartitions.ownAll(partitions, "p");
      StoredData.runOnce(jobs, "j", run -> {});
      config.ready(Client.TIMEOUT);
      for (Meter meter : registry.getMeters()) {
        Meter.Id id = meter.getId();
        String name = "meter " + id.getName() + " ";
        surface.add(name + id.getType() + (id.getBaseUnit() == null ? "" : " " + id.getBaseUnit()));
        id.getTags().forEach(tag -> surface.add(name + tag.getKey() + "=" + tag.getValue()));
      }
    }
  }
}

package io.holdfast.raft.internal.store;

import com.alipay.sofa.jraft.util.Endpoint;
import io.holdfast.kv.HoldfastException;
import io.holdfast.raft.internal.disk.NodeStorage;
import io.holdfast.raft.internal.engine.ConsensusGroup;
import io.holdfast.raft.internal.engine.GroupSettings;
import io.holdfast.raft.internal.engine.Member;
import io.holdfast.raft.internal.engine.Proposal;
import io.holdfast.raft.internal.engine.Replica;
import io.holdfast.raft.internal.engine.jraft.EngineGroup;
import io.holdfast.raft.internal.link.LinkOptions;
import io.holdfast.raft.internal.link.NettyLink;
import io.holdfast.raft.internal.storage.DataDirectory;
import io.holdfast.raft.internal.storage.Fsync;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Measures JRaft alone on Holdfast's log and transport: three processes without clients or a state
 * machine, whose leader commits one 128-byte entry at a time.
 *
 * <p>Arguments: an empty directory, the first of three free ports, and the number of five-second
 * rounds. Linux only; see docs/reference/performance.md.
 */
final class RaftFloorBench {
  private static final Duration ROUND = Duration.ofSeconds(5);
  private static final List<Member> MEMBERS =
      List.of(new Member(1, 0), new Member(2, 0), new Member(3, 0));

  private RaftFloorBench() {}

  public static void main(String[] args) throws Exception {
    int rounds = Integer.parseInt(args[2]);
    if (args.length > 3) {
      try {
        runNode(Path.of(args[0]), Integer.parseInt(args[1]), rounds, Integer.parseInt(args[3]));
      } catch (ExecutionException | TimeoutException e) {
        System.err.println("the benchmark failed: " + e);
        System.exit(1);
      }
      System.exit(0);
    }
    var nodes = new ArrayList<Process>();
    try {
      for (Member member : MEMBERS) {
        var command =
            new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString()));
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.addAll(
            List.of(
                "-cp",
                System.getProperty("java.class.path"),
                RaftFloorBench.class.getName(),
                args[0],
                args[1],
                args[2],
                String.valueOf(member.number())));
        nodes.add(new ProcessBuilder(command).inheritIO().start());
      }
      CompletableFuture.anyOf(
              nodes.stream().map(Process::onExit).toArray(CompletableFuture<?>[]::new))
          .get();
    } finally {
      nodes.forEach(Process::destroyForcibly);
    }
  }

  private static void runNode(Path folder, int port, int rounds, int number) throws Exception {
    Member self = MEMBERS.get(number - 1);
    Function<Endpoint, InetSocketAddress> addresses =
        peer ->
            new InetSocketAddress(
                InetAddress.getLoopbackAddress(), port + Member.at(peer).number() - 1);
    var directory =
        DataDirectory.open(
            folder.resolve("n" + number), new DataDirectory.Identity("floor", "node-" + number, 0));
    var storage = NodeStorage.open(directory, Fsync.SYNC, System.err::println);
    var link =
        NettyLink.open(
            LinkOptions.of("floor", self.endpoint(), addresses.apply(self.endpoint()), addresses));
    var elected = new CompletableFuture<Long>();
    var replica =
        (Replica)
            Proxy.newProxyInstance(
                Replica.class.getClassLoader(),
                new Class<?>[] {Replica.class},
                (proxy, method, arguments) ->
                    method.getName().equals("leading") && elected.complete((Long) arguments[0]));
    var group =
        EngineGroup.open(
            new GroupSettings("floor", self, MEMBERS, Duration.ofMillis(1500), 1 << 20),
            storage.forGroup(),
            link,
            Runnable::run,
            replica);
    long term = elected.get(ROUND.toSeconds() * rounds + 60, TimeUnit.SECONDS);
    List<ProcessHandle> nodes = ProcessHandle.current().parent().orElseThrow().children().toList();
    for (int round = 0; round < rounds; round++) {
      long cpu = cpuMicros(nodes);
      long switches = contextSwitches(nodes);
      var writer =
          new SequentialWriter(
              group,
              term,
              System.nanoTime() + ROUND.toNanos(),
              new AtomicLong(),
              new CompletableFuture<>());
      writer.propose();
      double entries = writer.done().get(1, TimeUnit.MINUTES);
      System.out.printf(
          Locale.ROOT,
          "%.0f entries/s, %.0f us of CPU and %.1f context switches each%n",
          entries / ROUND.toSeconds(),
          (cpuMicros(nodes) - cpu) / entries,
          (contextSwitches(nodes) - switches) / entries);
    }
  }

  private static long cpuMicros(List<ProcessHandle> nodes) {
    return nodes.stream()
        .mapToLong(node -> node.info().totalCpuDuration().orElseThrow().toNanos() / 1000)
        .sum();
  }

  private static long contextSwitches(List<ProcessHandle> nodes) throws IOException {
    long sum = 0;
    for (ProcessHandle node : nodes) {
      try (var threads = Files.newDirectoryStream(Path.of("/proc/" + node.pid() + "/task"))) {
        for (Path thread : threads) {
          sum +=
              Files.readAllLines(thread.resolve("status")).stream()
                  .filter(line -> line.startsWith("voluntary"))
                  .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                  .sum();
        }
      }
    }
    return sum;
  }

  private record SequentialWriter(
      ConsensusGroup group,
      long term,
      long endNanos,
      AtomicLong count,
      CompletableFuture<Long> done)
      implements Proposal {
    void propose() {
      group.propose(term, new byte[128], this);
    }

    @Override
    public void committed() {
      long total = count.incrementAndGet();
      if (System.nanoTime() - endNanos < 0) {
        propose();
      } else {
        done.complete(total);
      }
    }

    @Override
    public void failed(Supplier<? extends HoldfastException> cause) {
      done.completeExceptionally(cause.get());
    }
  }
}

package io.holdfast.samples;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.locks.Group;
import io.holdfast.locks.Lease;
import io.holdfast.locks.Leases;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Shows members appearing and disappearing as processes are started, stopped and killed. */
public final class MembershipSample implements Group.Observer {
  private final BlockingQueue<String> changes = new LinkedBlockingQueue<>();

  private MembershipSample() {}

  /** Runs against the server given by {@code --url URL}, or an embedded one. */
  public static void main(String[] args) throws Exception {
    try (var server = SampleServer.from(args);
        var store = server.connect()) {
      new MembershipSample().run(server.url(), store);
      upload(store);
    }
  }

  private void run(String url, KeyValueStore store) throws IOException, InterruptedException {
    var instances = new ArrayList<Process>();
    try (var leases = Leases.on(store)) {
      Group web = leases.group("sample-web");
      web.observe(this);
      for (int number = 1; number <= 3; number++) {
        instances.add(start(url, "host-" + number + ":8080"));
        printNextChange(web);
      }
      System.out.println("stopping host-1, which leaves at once");
      instances.get(0).getOutputStream().close();
      printNextChange(web);
      System.out.println("killing host-2, which leaves when its lease expires");
      instances.get(1).destroyForcibly();
      printNextChange(web);
      instances.get(2).getOutputStream().close();
      printNextChange(web);
    } finally {
      instances.forEach(Process::destroyForcibly);
    }
  }

  @Override
  public void onJoin(Group.Member member) {
    changes.add(member.value().utf8() + " joined");
  }

  @Override
  public void onLeave(Group.Member member) {
    changes.add(member.value().utf8() + " left");
  }

  private void printNextChange(Group group) throws InterruptedException {
    String change = changes.poll(60, TimeUnit.SECONDS);
    if (change == null) {
      throw new IllegalStateException("the group has not changed for a minute");
    }
    System.out.println(change + ": " + group.members().size() + " alive");
  }

  /** Publishes a key that exists only while this process works on it. */
  private static void upload(KeyValueStore store) throws InterruptedException {
    try (var leases = Leases.on(store);
        Lease lease = leases.grant(Duration.ofSeconds(10))) {
      lease.keepAlive();
      lease.onLost(reason -> System.err.println("stop now: " + reason.describe()));
      lease.put("uploads.42", Bytes.utf8("in progress"));
      System.out.println("the upload is safe for " + lease.safeFor().toSeconds() + " s");
    }
  }

  private static Process start(String url, String address) throws IOException {
    return new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            Instance.class.getName(),
            url,
            address)
        .redirectError(ProcessBuilder.Redirect.INHERIT)
        .start();
  }

  /** A service that is a member until its standard input ends. */
  public static final class Instance {
    private Instance() {}

    /** Joins with the server URL and this instance's address. */
    public static void main(String[] args) throws IOException, InterruptedException {
      String address = args[1];
      try (var store = SampleServer.connect(args[0]);
          var leases = Leases.on(store, options -> options.leaseTtl(Duration.ofSeconds(3)))) {
        Group web = leases.group("sample-web");
        web.join(Bytes.utf8(address));
        System.out.println(web.members().size() + " instances are alive");
        System.in.readAllBytes();
      }
    }
  }
}

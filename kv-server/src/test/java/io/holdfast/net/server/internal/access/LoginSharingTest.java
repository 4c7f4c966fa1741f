package io.holdfast.net.server.internal.access;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.cluster.ClusterControl;
import io.holdfast.kv.internal.cluster.ClusterLink;
import io.holdfast.net.access.AccessRules;
import io.holdfast.net.access.Permissions;
import io.holdfast.net.access.Secret;
import io.holdfast.net.access.User;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("G33")
class LoginSharingTest {
  private static final String HASHED =
      "$2a$04$abcdefghijklmnopqrstuujydOTSfIH/d5oUHpsygqV5X9xJLQc6e";

  private final Map<String, Function<byte[], CompletionStage<byte[]>>> servers =
      new ConcurrentHashMap<>();

  @Test
  void shouldCacheOnlyPasswordsThatAPeerVerified() {
    var a = new Node("a", 2);
    var b = new Node("b", 2);
    a.cache.add(secret(0), "right");

    b.sharing.poll();

    assertTrue(b.cache.contains(secret(0), "right"));
    assertFalse(b.cache.contains(secret(0), "wrong"));
    assertFalse(b.cache.contains(secret(1), "right"));
  }

  @Test
  void shouldSkipHashingAPasswordThatAPeerAlreadyVerified() throws Exception {
    var rules = AccessRules.ofUsers(List.of(User.withPassword("app", HASHED, Permissions.ALL)));
    var from = InetAddress.getLoopbackAddress();
    var login = new Login("app", "correct horse", "", "", "", false, "", from, List.of());
    var timer = Executors.newSingleThreadScheduledExecutor();
    try (var first = new Gate(rules);
        var second = new Gate(rules)) {
      assertInstanceOf(Verdict.Admitted.class, verdict(first, login));
      first.share(new Node("a", 1), timer).serve(CompletableFuture::completedFuture);

      var _ = second.share(new Node("b", 1), timer);
      timer.submit(() -> {}).get(); // Runs after the first poll.

      assertInstanceOf(Verdict.Admitted.class, verdict(second, login));
      assertEquals(0, second.hashWork());
    } finally {
      timer.shutdownNow();
    }
  }

  private static Verdict verdict(Gate gate, Login login) {
    var answer = new CompletableFuture<Verdict>();
    gate.check(login, () -> true, answer::complete);
    return answer.orTimeout(20, TimeUnit.SECONDS).join();
  }

  @Test
  void shouldCopyALargeCacheInPages() {
    var a = new Node("a", 1500);
    var b = new Node("b", 1500);
    IntStream.range(0, 1500).forEach(user -> a.cache.add(secret(user), "right"));

    b.sharing.poll();
    assertFalse(b.cache.contains(secret(1499), "right"));
    b.sharing.poll();

    assertTrue(IntStream.range(0, 1500).allMatch(user -> b.cache.contains(secret(user), "right")));
  }

  @Test
  void shouldResumeSharingVerifiedPasswordsAfterAPeerRestarts() {
    var b = new Node("b", 2);
    new Node("a", 2).cache.add(secret(0), "right");
    b.sharing.poll();
    servers.remove("a");
    b.sharing.poll();

    var restarted = new Node("a", 2);
    restarted.cache.add(secret(1), "other");
    b.sharing.poll();
    restarted.sharing.poll();

    assertTrue(b.cache.contains(secret(1), "other"));
    assertTrue(restarted.cache.contains(secret(0), "right"));
  }

  @Test
  void shouldCacheAPasswordFromAPeerOnlyAfterItsUserIsLoadedLocally() {
    var b = new Node("b", 1);
    new Node("a", 2).cache.add(secret(1), "right");
    b.sharing.poll();
    assertFalse(b.cache.contains(secret(1), "right"));

    b.load(2);
    b.sharing.poll();

    assertTrue(b.cache.contains(secret(1), "right"));
  }

  @Test
  void shouldForwardUnrelatedRequestsUnchanged() {
    var a = new Node("a", 1);

    assertArrayEquals(new byte[] {1, 2}, a.sharing.send("a", new byte[] {1, 2}).join());
  }

  private static String hash(int user) {
    return "$2a$04$" + "%053d".formatted(user);
  }

  private static Secret secret(int user) {
    return Secret.of(hash(user));
  }

  private final class Node implements ClusterLink {
    final String name;
    final VerifiedSecretCache cache = new VerifiedSecretCache();
    final LoginSharing sharing;
    Accounts accounts = new Accounts(AccessRules.OPEN);

    Node(String name, int users) {
      this.name = name;
      sharing = new LoginSharing(this, cache, () -> accounts);
      sharing.serve(CompletableFuture::completedFuture);
      load(users);
    }

    void load(int users) {
      var rules =
          AccessRules.ofUsers(
              IntStream.range(0, users)
                  .mapToObj(user -> User.withPassword("u" + user, hash(user), Permissions.ALL))
                  .toList());
      accounts = new Accounts(rules);
      cache.configure(accounts.hashes());
    }

    @Override
    public String self() {
      return name;
    }

    @Override
    public String leader() {
      return "a";
    }

    @Override
    public List<String> peers() {
      return List.of(name.equals("a") ? "b" : "a");
    }

    @Override
    public ClusterControl control() {
      throw new AssertionError("membership is not involved");
    }

    @Override
    public CompletableFuture<byte[]> send(String peer, byte[] request) {
      var server = servers.get(peer);
      return server == null
          ? CompletableFuture.failedFuture(new UnavailableException("unreachable"))
          : server.apply(request).toCompletableFuture();
    }

    @Override
    public void serve(Function<byte[], CompletionStage<byte[]>> handler) {
      servers.put(name, handler);
    }
  }
}

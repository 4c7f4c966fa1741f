package io.holdfast.raft.internal.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import com.google.protobuf.Message;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.simulation.support.LogText;
import io.holdfast.simulation.support.TestAuthority;
import io.holdfast.testkit.Eventually;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests how peers authenticate each other, and how their certificates are reloaded. */
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("G41")
@Tag("G42")
@Tag("extended")
class LinkTlsTest {
  private static final Duration LONG = Duration.ofSeconds(20);
  private static final Endpoint ONE = new Endpoint("node-1", 0);
  private static final Endpoint TWO = new Endpoint("node-2", 0);
  private static final Message HELLO = BytesValue.of(ByteString.copyFromUtf8("hello"));
  private static final Map<Endpoint, String> LIST = Map.of(ONE, "n1", TWO, "n2");
  private static final LinkSecurity.Names NAMES =
      new LinkSecurity.Names() {
        @Override
        public @Nullable String of(Endpoint peer) {
          return LIST.get(peer);
        }

        @Override
        public boolean isTaken(String name) {
          return LIST.values().stream().anyMatch(name::equalsIgnoreCase);
        }
      };

  @TempDir static Path ours = Path.of("");
  @TempDir static Path theirs = Path.of("");
  @TempDir Path folder = Path.of("");

  private final Map<Endpoint, InetSocketAddress> addresses = new ConcurrentHashMap<>();
  private final List<NettyLink> open = new ArrayList<>();
  private final LogText log = new LogText();

  @BeforeAll
  static void issue() {
    TestAuthority.in(ours)
        .issue("one", "CN=any", "DNS:n1")
        .issue("two", "CN=any", "DNS:elsewhere,DNS:N2")
        .issue("three", "CN=any", "DNS:n3")
        .issue("subject-only", "CN=n2");
    TestAuthority.in(theirs).issue("two", "CN=any", "DNS:n2");
  }

  @AfterEach
  void close() {
    open.forEach(NettyLink::close);
    log.close();
  }

  private static Path file(Path authority, String name) {
    return authority.resolve(name + ".pem");
  }

  private static LinkTls tls(Path authority, String name) {
    return LinkTls.load(
        file(authority, "ca-cert"),
        file(authority, name + "-cert"),
        file(authority, name + "-key"));
  }

  private NettyLink link(Endpoint self, @Nullable LinkTls tls) {
    var options =
        LinkOptions.of(
            "cluster",
            self,
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            addresses::get);
    var link =
        NettyLink.open(tls == null ? options : options.secured(new LinkSecurity(tls, NAMES)));
    open.add(link);
    addresses.put(self, link.address());
    link.serve((request, answer) -> answer.accept(request));
    return link;
  }

  private static Message ask(NettyLink from, Endpoint to) throws Exception {
    var answer = new CompletableFuture<Message>();
    from.send(to, HELLO, new FutureCallback(answer, Runnable::run), LONG);
    return answer.get(LONG.toSeconds(), TimeUnit.SECONDS);
  }

  private static void awaitConnected(NettyLink from, Endpoint to) throws Exception {
    Eventually.until(LONG, "no way to " + to, () -> from.isConnected(to));
  }

  /** Waits for the log message, and checks that there is still no connection. */
  private void assertApart(NettyLink from, Endpoint to, String why) throws Exception {
    Eventually.until(
        LONG, "no '" + why + "' in the log", () -> !from.isConnected(to) && log.lines(why) > 0);
    assertFalse(from.isConnected(to), "it was let in, or believed");
  }

  @Test
  void shouldCarryRequestsBetweenAuthenticatedNodes() throws Exception {
    NettyLink one = link(ONE, tls(ours, "one"));
    NettyLink two = link(TWO, tls(ours, "two"));

    awaitConnected(one, TWO);
    awaitConnected(two, ONE);

    assertEquals(HELLO, ask(one, TWO));
    assertEquals(HELLO, ask(two, ONE));
  }

  /** A certificate that was stolen from one node must not speak for another. */
  @Test
  void shouldRejectAPeerWithAnotherNodesCertificate() throws Exception {
    NettyLink one = link(ONE, tls(ours, "one"));
    NettyLink impostor = link(TWO, tls(ours, "one"));

    assertApart(impostor, ONE, ": node-2:0 is node 'n2', but its certificate is for n1");
    assertApart(one, TWO, "could not authenticate node-2:0");
  }

  /** The certificate's subject does not identify a host (RFC 9525). */
  @Test
  void shouldNotUseTheCertificateSubjectAsAName() throws Exception {
    NettyLink one = link(ONE, tls(ours, "one"));
    NettyLink two = link(TWO, tls(ours, "subject-only"));

    assertApart(two, ONE, "its certificate is for no DNS name");
    assertApart(one, TWO, "could not authenticate node-2:0");
  }

  @Test
  void shouldRefuseACertificateOfAnotherAuthority() throws Exception {
    NettyLink one = link(ONE, tls(ours, "one"));
    NettyLink two = link(TWO, tls(theirs, "two"));

    assertApart(two, ONE, "Closing the connection from an unidentified peer");
    assertApart(one, TWO, "No connection from node-1:0 to node-2:0");
  }

  @Test
  void shouldRejectAConnectionIfOnlyOneSideUsesTls() throws Exception {
    NettyLink one = link(ONE, tls(ours, "one"));
    NettyLink two = link(TWO, null);

    assertApart(two, ONE, "this node uses TLS but the peer does not");
    assertApart(one, TWO, "because only the peer uses TLS");
  }

  /** This node's list may be an older one. */
  @Test
  void shouldAcceptAnUnlistedNodeOnlyIfItsCertificateHasAnUnusedName() throws Exception {
    var three = new Endpoint("node-3", 0);
    link(ONE, tls(ours, "one"));
    NettyLink impostor = link(three, tls(ours, "two"));
    assertApart(
        impostor, ONE, "node-3:0: it is not in the member list, and its certificate is for");
    NettyLink nameless = link(three, tls(ours, "subject-only"));
    assertApart(nameless, ONE, "is not in the member list, and its certificate is for no DNS name");

    NettyLink added = link(three, tls(ours, "three"));

    awaitConnected(added, ONE);
  }

  @Test
  void shouldKeepTheOldCertificateIfTheNewOneLacksItsKey() throws Exception {
    copy("two");
    link(ONE, tls(ours, "one"));
    LinkTls tls = tls(folder, "node");
    NettyLink two = link(TWO, tls);
    awaitConnected(two, ONE);

    Files.copy(
        file(ours, "one-cert"), file(folder, "node-cert"), StandardCopyOption.REPLACE_EXISTING);
    poll(tls, 4);
    two.disconnect(ONE);

    assertEquals(1, log.lines("keeping the previous keys"));
    awaitConnected(two, ONE);
  }

  /** No peer would accept it either. */
  @Test
  void shouldRefuseToLoadACertificateNotSignedByTheConfiguredCa() {
    assertThrows(
        InvalidArgumentException.class,
        () ->
            LinkTls.load(file(ours, "ca-cert"), file(theirs, "two-cert"), file(theirs, "two-key")));
  }

  @Test
  void shouldUseRenewedCertificateFilesForTheNextConnection() throws Exception {
    copy("one");
    NettyLink one = link(ONE, tls(ours, "one"));
    LinkTls tls = tls(folder, "node");
    NettyLink two = link(TWO, tls);
    assertApart(two, ONE, "its certificate is for n1");

    copy("two");
    poll(tls, 2);

    awaitConnected(two, ONE);
    awaitConnected(one, TWO);
  }

  @Test
  void shouldKeepTheOldCertificateIfTheNewFilesAreInvalid() throws Exception {
    copy("two");
    NettyLink one = link(ONE, tls(ours, "one"));
    LinkTls tls = tls(folder, "node");
    NettyLink two = link(TWO, tls);
    awaitConnected(two, ONE);

    Files.writeString(file(folder, "node-cert"), "nothing of use");
    poll(tls, 2);
    two.disconnect(ONE);
    one.disconnect(TWO);

    Eventually.until(LONG, "gone", () -> !two.isConnected(ONE));
    awaitConnected(two, ONE);
    awaitConnected(one, TWO);
  }

  @Test
  void shouldNotReadTheFilesForAConnection() throws Exception {
    copy("two");
    LinkTls tls = tls(folder, "node");
    copy("one");

    NettyLink one = link(ONE, tls(ours, "one"));
    NettyLink two = link(TWO, tls);

    awaitConnected(two, ONE);
    awaitConnected(one, TWO);
  }

  @Test
  void shouldNotLoadInstalledFilesASecondTime() throws Exception {
    copy("one");
    LinkTls tls = tls(folder, "node");
    copy("two");

    tls.install(tls.prepare());
    poll(tls, 3);

    link(ONE, tls(ours, "one"));
    awaitConnected(link(TWO, tls), ONE);
    assertEquals(0, log.lines("Reloaded changed TLS files"));
  }

  private static void poll(LinkTls tls, int times) {
    for (int i = 0; i < times; i++) {
      tls.poll();
    }
  }

  private void copy(String name) throws IOException {
    Files.copy(file(ours, "ca-cert"), file(folder, "ca-cert"), StandardCopyOption.REPLACE_EXISTING);
    for (String part : List.of("-cert", "-key")) {
      Path to = file(folder, "node" + part);
      Files.copy(file(ours, name + part), to, StandardCopyOption.REPLACE_EXISTING);
    }
  }

  @Test
  void shouldNameTheFileThatCannotBeUsed() throws Exception {
    Path missing = folder.resolve("missing.pem");
    var none =
        assertThrows(
            InvalidArgumentException.class,
            () -> LinkTls.load(file(ours, "ca-cert"), missing, file(ours, "one-key")));
    assertTrue(String.valueOf(none.getMessage()).contains(missing + " does not exist"));

    Path text = Files.writeString(folder.resolve("text.pem"), "no key");
    var wrong =
        assertThrows(
            InvalidArgumentException.class,
            () -> LinkTls.load(file(ours, "ca-cert"), file(ours, "one-cert"), text));
    assertTrue(String.valueOf(wrong.getMessage()).contains(text.toString()));
  }
}

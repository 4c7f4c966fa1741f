package io.holdfast.raft.internal.link;

import com.alipay.sofa.jraft.util.Endpoint;
import io.holdfast.kv.internal.thread.Offer;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.EventLoop;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Finds the address of one peer by its name or, while the name service fails, where the peer was
 * last connected. Confined to the peer's event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // scheduled tasks run unless the loop is closed
final class PeerLocator {
  /** Receives the results on the event loop. One search can have several. */
  interface Dialler {
    /** Returns whether an address is still needed. */
    boolean needsAddress();

    void found(InetSocketAddress address);

    void notFound(String reason);
  }

  private static final long PATIENCE_MILLIS = 1_000;

  private final Endpoint peer;
  private final LinkOptions options;
  private final EventLoop loop;
  private final Bootstrap bootstrap;
  private final Executor lookups;
  private final Dialler dialler;
  private @Nullable InetSocketAddress lastGood;
  private boolean resolving;
  private boolean inquiring;

  PeerLocator(
      Endpoint peer,
      LinkOptions options,
      EventLoop loop,
      Bootstrap bootstrap,
      Executor lookups,
      Dialler dialler) {
    this.peer = peer;
    this.options = options;
    this.loop = loop;
    this.bootstrap = bootstrap;
    this.lookups = lookups;
    this.dialler = dialler;
  }

  void connectedAt(InetSocketAddress address) {
    lastGood = address;
  }

  /** Exchanges details with the node that refused a hello, since it may be in another cluster. */
  void refusedAt(InetSocketAddress address) {
    String own = options.cluster().details();
    if (!own.isEmpty()) {
      Inquiry.send(bootstrap.clone(), options, address, Introduction.QUESTION + own)
          .thenAccept(text -> options.cluster().rejectedBy(Introduction.detailsIn(text)));
    }
  }

  /** Starts a search, unless a lookup is still running. */
  void search() {
    if (resolving) {
      return;
    }
    InetSocketAddress address = options.addresses().apply(peer);
    if (address == null) {
      dialler.notFound("its address is unknown");
    } else if (address.isUnresolved()
        && NetUtil.createByteArrayFromIpAddressString(address.getHostString()) == null) {
      resolve(address);
    } else {
      dialler.found(address);
    }
  }

  /**
   * Resolves a name off the event loop, where a slow lookup would delay heartbeats to other peers.
   */
  private void resolve(InetSocketAddress name) {
    CompletableFuture<InetSocketAddress> lookup;
    try {
      lookup =
          CompletableFuture.supplyAsync(
              () -> new InetSocketAddress(name.getHostString(), name.getPort()),
              task -> Offer.to(lookups, task));
    } catch (RejectedExecutionException noThread) {
      dialler.notFound("no thread is available to resolve " + name.getHostString());
      return;
    }
    resolving = true;
    var overdue =
        loop.scheduleWithFixedDelay(
            this::tryLastGood, PATIENCE_MILLIS, PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
    lookup
        .exceptionally(failure -> name)
        .thenAcceptAsync(
            address -> {
              overdue.cancel(false);
              resolved(address);
            },
            loop);
  }

  private void resolved(InetSocketAddress address) {
    resolving = false;
    if (!dialler.needsAddress()) {
      return;
    }
    if (address.isUnresolved()) {
      dialler.notFound("the name " + address.getHostString() + " does not resolve");
      tryLastGood();
    } else {
      dialler.found(address);
    }
  }

  /** Inquires first, because a hello would stop a node that is founding another cluster there. */
  private void tryLastGood() {
    InetSocketAddress address = lastGood;
    if (address != null && !inquiring && dialler.needsAddress()) {
      Inquiry.send(bootstrap.clone(), options, address, Introduction.QUESTION)
          .exceptionally(failure -> "")
          .thenAcceptAsync(text -> answered(address, Introduction.parse(text)), loop);
      inquiring = true;
    }
  }

  private void answered(InetSocketAddress address, @Nullable Introduction answer) {
    inquiring = false;
    if (answer == null || !address.equals(lastGood) || !dialler.needsAddress()) {
      return;
    }
    if (answer.node().equals(peer.toString())
        && answer.cluster().equals(options.cluster().told())) {
      dialler.found(address);
    } else {
      lastGood = null;
    }
  }
}

package io.holdfast.net.server.internal.connection;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Headers;
import io.holdfast.kv.time.Clock;
import io.holdfast.net.access.Permissions;
import io.holdfast.net.internal.wire.ExtensionNames;
import io.holdfast.net.server.internal.access.Identity;
import io.holdfast.net.server.internal.protocol.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Routes published messages to matching subscriptions and to the service that handles the subject.
 * Thread-safe.
 */
public final class Router {
  /** An inbox has at least a prefix and a random ID. */
  private static final int INBOX_TOKENS = 2;

  private final SubjectIndex<Subscription> subscriptions = new SubjectIndex<>();
  private final BulkBudget bulkBudget = new BulkBudget(Clock.SYSTEM);
  private final AtomicInteger subscribed = new AtomicInteger();
  private final List<InterestListener> listeners = new CopyOnWriteArrayList<>();
  private final List<RequestService> services = new CopyOnWriteArrayList<>();

  private volatile @Nullable Routes routes;

  /** Creates a router without subscriptions or services. */
  public Router() {}

  /** Adds a service. Earlier services take precedence. */
  public void register(RequestService service) {
    services.add(service);
  }

  /** Registers a listener for future subscription changes. */
  public void addListener(InterestListener listener) {
    listeners.add(listener);
  }

  /** Returns the number of subscriptions. */
  public int subscriptions() {
    return subscribed.get();
  }

  BulkBudget bulkBudget() {
    return bulkBudget;
  }

  void routes(Routes toOtherNodes) {
    routes = toOtherNodes;
  }

  void subscribe(Subscription subscription) {
    subscribed.incrementAndGet();
    Routes others = routes;
    if (others != null) {
      others.subscribed(subscription);
    }
    index(subscription);
  }

  void unsubscribe(Subscription subscription) {
    subscribed.decrementAndGet();
    Routes others = routes;
    if (others != null) {
      others.unsubscribed(subscription);
    }
    unindex(subscription);
  }

  /** Starts matching a subscription of this or another node. */
  void index(Subscription subscription) {
    subscriptions.add(subscription.pattern(), subscription);
    interestChanged(subscription.pattern());
  }

  void unindex(Subscription subscription) {
    subscriptions.remove(subscription.pattern(), subscription);
    interestChanged(subscription.pattern());
  }

  void interestChanged(String pattern) {
    listeners.forEach(listener -> listener.interestChanged(pattern));
  }

  /**
   * Returns the receivers of a message that every node generates: this node's plain subscriptions
   * and, on the one node that serves them, the queue groups of the cluster.
   */
  public Interest replicatedInterest(String subject, BooleanSupplier servesQueues) {
    List<Subscription> matches = matches(subject, null);
    matches.removeIf(match ->
        match.queue() == null ? match.connection().route() != null : !servesQueues.getAsBoolean());
    return Interest.among(matches);
  }

  /**
   * Returns the current receivers of what the server sends to a client's inbox. Inboxes can have
   * any prefix, so a restricted user counts as the owner only if its subscription names the inbox,
   * and no other names it more exactly (guarantee G40).
   */
  public Interest interest(String inbox) {
    List<Subscription> matches = matches(inbox, null);
    int owner = specificityOfOwner(matches);
    matches.removeIf(match -> match.isRestricted() && match.specificity() < owner);
    return Interest.among(matches);
  }

  private static int specificityOfOwner(List<Subscription> matches) {
    int highest = INBOX_TOKENS;
    for (Subscription match : matches) {
      highest = Math.max(highest, match.specificity());
    }
    return highest;
  }

  /** Delivers a server-generated message to an {@linkplain #interest inbox}. */
  public void send(Message message) {
    interest(message.subject()).deliver(message);
  }

  /** Delivers a server-generated event to all its subscribers. */
  public void broadcast(Message event) {
    Interest.among(matches(event.subject(), null)).deliver(event);
  }

  /**
   * Delivers a reply to the connection that made the request, and to users without restrictions
   * (guarantee G40). A reply of the extension, such as a backup, stays on this node, because nodes
   * of release 0.12.0 do not report which subscribers are restricted.
   */
  void reply(Message reply, Connection requester, boolean extension) {
    List<Subscription> matches = matches(reply.subject(), null);
    matches.removeIf(match ->
        match.connection() != requester
            && (match.isRestricted() || (extension && match.connection().route() != null)));
    Interest.among(matches).deliver(reply);
  }

  /** Routes a client's message. Must run on that client's event loop. */
  void publish(Connection from, Message message, Permissions permissions) {
    Connection silent = from.options().echo() ? null : from;
    Interest interest = Interest.among(matches(message.subject(), silent));
    interest.deliver(message);
    throttle(from, message, interest);
    RequestService service = serviceOf(message.subject());
    if (service != null) {
      noteHealthCheck(from, message);
      service.handle(
          request(from, message, permissions),
          new RoutedReply(this, from, message, !interest.isEmpty()));
    } else if (interest.isEmpty()) {
      noResponders(from, message);
    }
  }

  /** Reports a message that its sender may not publish. */
  void denied(Connection from, Message message, Permissions permissions) {
    RequestService service = serviceOf(message.subject());
    if (service != null) {
      noteHealthCheck(from, message);
      service.denied(
          request(from, message, permissions), new RoutedReply(this, from, message, false));
    }
  }

  /** A Holdfast client sends this request first on every connection. */
  private static void noteHealthCheck(Connection from, Message message) {
    if (message.subject().equals(ExtensionNames.INFO)) {
      from.markCheckingHealth();
      Headers.ofBlock(message.headers())
          .first(ExtensionNames.LINK)
          .ifPresent(use -> from.declareSpare(use.equals(ExtensionNames.SPARE)));
    }
  }

  private static Request request(Connection from, Message message, Permissions permissions) {
    Identity identity = from.identity();
    return new Request(
        message.subject(),
        Headers.ofBlock(message.headers()),
        message.payload(),
        permissions,
        identity == null ? "" : identity.name(),
        from.client());
  }

  /**
   * Sends status 503 to the publisher's own non-queue subscription, if it enabled {@code
   * no_responders}.
   */
  void noResponders(Connection from, Message request) {
    String replyTo = request.replyTo();
    if (replyTo == null || !from.options().noResponders()) {
      return;
    }
    Bytes status = Bytes.utf8("NATS/1.0 503\r\nNats-Subject: " + request.subject() + "\r\n\r\n");
    var answer = new Message(replyTo, null, status, Bytes.EMPTY);
    for (Subscription match : matches(replyTo, null)) {
      if (match.connection() == from && match.queue() == null) {
        from.deliver(match, answer);
        return;
      }
    }
  }

  private List<Subscription> matches(String subject, @Nullable Connection except) {
    var matches = new ArrayList<Subscription>(2);
    subscriptions.forEachMatch(
        subject,
        match -> {
          if (match.connection() != except && match.accepts(subject) && match.isReachable()) {
            matches.add(match);
          }
        });
    return matches;
  }

  private @Nullable RequestService serviceOf(String subject) {
    for (RequestService service : services) {
      if (service.handles(subject)) {
        return service;
      }
    }
    return null;
  }

  /** Slows a publisher that is faster than a route, before the route must drop messages. */
  private static void throttle(Connection from, Message message, Interest interest) {
    for (Subscription receiver : interest.receivers()) {
      OutboundRoute route = receiver.connection().route();
      CompletionStage<Void> drained = route == null ? null : route.backlog();
      if (drained != null) {
        from.input().track(message.size(), drained);
        return;
      }
    }
  }
}

package io.holdfast.net.connection;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Headers;
import io.holdfast.kv.time.Clock;
import io.holdfast.net.access.Permissions;
import io.holdfast.net.connection.internal.BulkBudget;
import io.holdfast.net.protocol.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Routes published messages to matching subscriptions and to the service that handles the subject.
 * Thread-safe.
 */
public final class Router {
  private final SubjectIndex<Subscription> subscriptions = new SubjectIndex<>();
  private final BulkBudget bulkBudget = new BulkBudget(Clock.SYSTEM);
  private final AtomicInteger subscribed = new AtomicInteger();
  private final List<InterestListener> listeners = new CopyOnWriteArrayList<>();
  private final List<RequestService> services = new CopyOnWriteArrayList<>();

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

  void subscribe(Subscription subscription) {
    subscribed.incrementAndGet();
    subscriptions.add(subscription.pattern(), subscription);
    listeners.forEach(listener -> listener.interestChanged(subscription.pattern()));
  }

  void unsubscribe(Subscription subscription) {
    subscribed.decrementAndGet();
    subscriptions.remove(subscription.pattern(), subscription);
    listeners.forEach(listener -> listener.interestChanged(subscription.pattern()));
  }

  /** Returns the current receivers of {@code subject}. */
  public Interest interest(String subject) {
    return Interest.among(matches(subject, null));
  }

  /** Delivers a server-generated message to its subscribers. */
  public void send(Message message) {
    interest(message.subject()).deliver(message);
  }

  /** Routes a client's message. Must run on that client's event loop. */
  void publish(Connection from, Message message, Permissions permissions) {
    Connection silent = from.options().echo() ? null : from;
    Interest interest = Interest.among(matches(message.subject(), silent));
    interest.deliver(message);
    RequestService service = serviceOf(message.subject());
    if (service != null) {
      var request =
          new Request(
              message.subject(),
              Headers.ofBlock(message.headers()),
              message.payload(),
              permissions,
              from.client());
      service.handle(request, new RoutedReply(this, from, message, !interest.isEmpty()));
    } else if (interest.isEmpty()) {
      noResponders(from, message);
    }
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
          if (match.connection() != except && match.accepts(subject)) {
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
}

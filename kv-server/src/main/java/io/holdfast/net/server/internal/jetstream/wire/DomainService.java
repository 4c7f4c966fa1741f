package io.holdfast.net.server.internal.jetstream.wire;

import io.holdfast.net.internal.wire.DomainSubject;
import io.holdfast.net.server.internal.connection.Reply;
import io.holdfast.net.server.internal.connection.Request;
import io.holdfast.net.server.internal.connection.RequestService;
import java.util.List;

/**
 * Strips the JetStream domain from a subject and dispatches the request. Every domain name is
 * accepted. Thread-safe.
 *
 * @param services the services for subjects without a domain
 */
public record DomainService(List<RequestService> services) implements RequestService {
  @Override
  public boolean handles(String subject) {
    return !DomainSubject.withoutDomain(subject).equals(subject);
  }

  @Override
  public void handle(Request request, Reply reply) {
    String subject = DomainSubject.withoutDomain(request.subject());
    for (RequestService service : services) {
      if (service.handles(subject)) {
        service.handle(
            new Request(
                subject,
                request.headers(),
                request.payload(),
                request.permissions(),
                request.user(),
                request.client()),
            reply);
        return;
      }
    }
    reply.noResponders();
  }
}

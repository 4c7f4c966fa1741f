package io.holdfast.node.internal.assembly;

import io.holdfast.net.server.internal.access.Identity;
import io.holdfast.net.server.internal.http.Answer;
import io.holdfast.net.server.internal.http.Page;
import io.holdfast.net.server.internal.http.PageRequest;
import io.holdfast.node.internal.HttpExtension;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Guards {@code /status}. It needs no login, but lists buckets only for a user who may monitor
 * (guarantee G44). Thread-safe.
 *
 * @param anyHost whether the network is trusted, so that monitors may use any name for this node
 */
record StatusPage(MonitoringEndpoints pages, HttpExtension.Node node, boolean anyHost)
    implements Page {
  @Override
  public CompletionStage<Answer> answer(PageRequest request) {
    Optional<String> rejection = anyHost ? Optional.empty() : node.access().hostRejection(request);
    if (rejection.isPresent()) {
      return CompletableFuture.completedStage(Answer.text(403, rejection.get()));
    }
    return node.access().authenticate(request).thenApply(user -> answerTo(request, user));
  }

  private Answer answerTo(PageRequest request, Optional<Identity> user) {
    if (user.isEmpty() && request.authorization().startsWith("Basic ")) {
      return Answer.text(401, "wrong user name or password");
    }
    return pages.status(
        node.cluster().isPresent() ? node.name() : null,
        user.filter(node.access()::mayMonitor).isPresent());
  }
}

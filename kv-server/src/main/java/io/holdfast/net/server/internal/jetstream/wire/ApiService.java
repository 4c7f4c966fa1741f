package io.holdfast.net.server.internal.jetstream.wire;

import com.fasterxml.jackson.jr.ob.JSON;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Headers;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.logging.LogLimit;
import io.holdfast.net.server.internal.connection.Reply;
import io.holdfast.net.server.internal.connection.Request;
import io.holdfast.net.server.internal.connection.RequestService;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Dispatches {@code $JS.API} requests. Every request receives a JSON result or error. Thread-safe
 * once the routes are registered.
 */
public final class ApiService implements RequestService {
  /** The JetStream API level that this server implements. */
  public static final int API_LEVEL = 2;

  private static final Log log = Log.of(ApiService.class);
  private static final String PREFIX = "$JS.API.";
  private static final String TYPE_PREFIX = "io.nats.jetstream.api.v1.";
  public static final String REQUIRED_LEVEL = "Nats-Required-Api-Level";

  private record Route(String verb, String type, ApiHandler action) {
    boolean matches(String rest) {
      return rest.startsWith(verb)
          && (rest.length() == verb.length() || rest.charAt(verb.length()) == '.');
    }

    String arguments(String rest) {
      return rest.length() == verb.length() ? "" : rest.substring(verb.length() + 1);
    }
  }

  private final List<Route> routes = new ArrayList<>();
  private final LogLimit warnings = LogLimit.oncePerSecond(System::nanoTime);
  private final ApiCounts counts;
  private final LocalStore store;

  public ApiService(ApiCounts counts, LocalStore store) {
    this.counts = counts;
    this.store = store;
  }

  /**
   * Registers a verb, such as {@code STREAM.INFO}, and its response type. Call before serving
   * requests.
   */
  public ApiService route(String verb, String type, ApiHandler action) {
    routes.add(new Route(verb, type, action));
    return this;
  }

  @Override
  public boolean handles(String subject) {
    return subject.startsWith(PREFIX);
  }

  @Override
  public void handle(Request request, Reply reply) {
    String rest = request.subject().substring(PREFIX.length());
    Route route = routeOf(rest);
    counts.request();
    if (route == null) {
      counts.error();
      reply.send(error(UnsupportedVerb.typeOf(rest), UnsupportedVerb.errorOf(rest)));
      return;
    }
    CompletionStage<Map<String, Object>> answer;
    try {
      if (wantsHigherLevel(request.headers())) {
        throw ApiError.apiLevel();
      }
      answer = route.action().handle(new ApiRequest(route.arguments(rest), request, reply));
    } catch (RuntimeException e) {
      fail(route, reply, e);
      return;
    }
    answer.whenComplete((fields, failure) -> {
      if (failure != null) {
        fail(route, reply, failure);
        if (store.isIsolatedByFullDisk()) {
          reply.sendAway();
        }
        return;
      }
      try {
        reply.send(response(route.type(), fields));
      } catch (RuntimeException e) {
        // The future would swallow this exception and leave the requester waiting.
        log.error("API request {} succeeded, but its response could not be sent", route.verb(), e);
        fail(route, reply, e);
      }
    });
  }

  private @Nullable Route routeOf(String rest) {
    for (Route route : routes) {
      if (route.matches(rest)) {
        return route;
      }
    }
    return null;
  }

  private void fail(Route route, Reply reply, Throwable failure) {
    counts.error();
    ApiError error = ApiError.of(failure);
    if (error.errCode() == ApiError.TEMPORARILY_UNAVAILABLE && warnings.tryAcquire()) {
      log.warn(
          "API request {} failed: {} ({} similar messages suppressed)",
          route.verb(),
          error.description(),
          warnings.drainSuppressed());
    }
    reply.send(error(route.type(), error));
  }

  /** Returns whether the required API level is too high or not a number. */
  public static boolean wantsHigherLevel(Headers headers) {
    if (headers.isEmpty()) {
      return false;
    }
    String level = headers.first(REQUIRED_LEVEL).orElse("0");
    OptionalLong number = PublishHeaders.number(level);
    return number.isEmpty() || number.getAsLong() > API_LEVEL;
  }

  private static Bytes error(String type, ApiError error) {
    return response(type, Map.of("error", error.json()));
  }

  private static Bytes response(String type, Map<String, Object> fields) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("type", TYPE_PREFIX + type);
    json.putAll(fields);
    try {
      return Bytes.wrap(JSON.std.asBytes(json));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write a response of type " + type, e);
    }
  }
}

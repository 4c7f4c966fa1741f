package io.holdfast.locks.fencing.servlet;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The JDK's HTTP server with one servlet filter in front of a service. Implements only the
 * container methods that the filter uses; all others fail.
 */
final class FilteredServer implements AutoCloseable {
  private final HttpServer server;

  FilteredServer(Filter filter, FilterChain service) throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", exchange -> new Exchange(exchange).serve(filter, service));
    server.start();
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort() + "/";
  }

  @Override
  public void close() {
    server.stop(0);
  }

  private static final class Exchange {
    private final HttpExchange http;
    private StringWriter body = new StringWriter();
    private int status = HttpServletResponse.SC_OK;

    Exchange(HttpExchange http) {
      this.http = http;
    }

    void serve(Filter filter, FilterChain service) throws IOException {
      try {
        filter.doFilter(
            proxy(HttpServletRequest.class, this::request),
            proxy(HttpServletResponse.class, this::response),
            service);
      } catch (ServletException e) {
        status = HttpServletResponse.SC_INTERNAL_SERVER_ERROR;
      }
      byte[] bytes = body.toString().getBytes(StandardCharsets.UTF_8);
      http.sendResponseHeaders(status, bytes.length == 0 ? -1 : bytes.length);
      http.getResponseBody().write(bytes);
      http.close();
    }

    private @Nullable Object request(String method, Object... arguments) {
      return switch (method) {
        case "getHeader" -> http.getRequestHeaders().getFirst((String) arguments[0]);
        case "getMethod" -> http.getRequestMethod();
        default -> throw new UnsupportedOperationException(method);
      };
    }

    private @Nullable Object response(String method, Object... arguments) {
      return switch (method) {
        case "isCommitted" -> false;
        case "getWriter" -> new PrintWriter(body, true);
        case "reset" -> {
          body = new StringWriter();
          yield null;
        }
        case "setStatus" -> {
          status = (int) arguments[0];
          yield null;
        }
        case "setContentType" -> {
          http.getResponseHeaders().set("Content-Type", (String) arguments[0]);
          yield null;
        }
        default -> throw new UnsupportedOperationException(method);
      };
    }

    private interface Call {
      @Nullable Object on(String method, Object... arguments);
    }

    private static <T> T proxy(Class<T> type, Call call) {
      return type.cast(
          Proxy.newProxyInstance(
              type.getClassLoader(),
              new Class<?>[] {type},
              (self, method, arguments) ->
                  call.on(method.getName(), arguments == null ? new Object[0] : arguments)));
    }
  }
}

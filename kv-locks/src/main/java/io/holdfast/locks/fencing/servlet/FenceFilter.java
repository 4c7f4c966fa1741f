package io.holdfast.locks.fencing.servlet;

import io.holdfast.kv.FencingToken;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.locks.fencing.FenceGuard;
import io.holdfast.locks.fencing.FenceHeaders;
import io.holdfast.locks.fencing.StaleTokenException;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Rejects HTTP requests that have a stale fencing token. Thread-safe.
 *
 * <table>
 * <caption>Error responses</caption> <tr><td>412</td><td>The filter has seen a newer token, or the handler threw {@link StaleTokenException}</td></tr> <tr><td>428</td><td>The token is missing; GET, HEAD and OPTIONS need none</td></tr> <tr><td>400</td><td>The token is malformed</td></tr>
 * </table>
 *
 * <p>The final write must check the token too. An admitted request can be overtaken by a newer
 * holder, and each service instance has its own guard.
 */
public final class FenceFilter implements Filter {
  private static final int PRECONDITION_REQUIRED = 428;
  private static final int DEEPEST_CAUSE = 20;
  private static final Set<String> READING = Set.of("GET", "HEAD", "OPTIONS");

  private final Admission admission;

  /** Checks the token of a request. Must be thread-safe. */
  @FunctionalInterface
  public interface Admission {
    /**
     * Accepts or rejects a request.
     *
     * @param request the request
     * @param token its token
     * @throws StaleTokenException if the token is stale
     */
    void admit(HttpServletRequest request, FencingToken token);
  }

  /**
   * Creates a filter for one resource.
   *
   * @param guard the resource's guard
   */
  public FenceFilter(FenceGuard guard) {
    this((request, token) -> guard.admit(token));
  }

  /**
   * Creates a filter for several resources.
   *
   * @param admission selects the resource and checks the token
   */
  public FenceFilter(Admission admission) {
    this.admission = admission;
  }

  @Override
  public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
      throws IOException, ServletException {
    if (request instanceof HttpServletRequest asked
        && response instanceof HttpServletResponse answer) {
      filter(asked, answer, chain);
    } else {
      chain.doFilter(request, response);
    }
  }

  private void filter(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
      throws IOException, ServletException {
    Optional<FencingToken> token;
    try {
      token = FenceHeaders.read(request::getHeader);
    } catch (InvalidArgumentException unreadable) {
      refuse(response, HttpServletResponse.SC_BAD_REQUEST, unreadable);
      return;
    }
    if (token.isEmpty() && !READING.contains(request.getMethod())) {
      refuse(response, PRECONDITION_REQUIRED, FenceHeaders.missing());
      return;
    }
    try {
      token.ifPresent(shown -> admission.admit(request, shown));
      chain.doFilter(request, response);
    } catch (RuntimeException | ServletException e) {
      // Frameworks and futures wrap the handler's exception.
      StaleTokenException stale = staleIn(e);
      if (stale == null) {
        throw e;
      }
      refuse(response, HttpServletResponse.SC_PRECONDITION_FAILED, stale);
    }
  }

  private static @Nullable StaleTokenException staleIn(@Nullable Throwable thrown) {
    Throwable cause = thrown;
    for (int depth = 0; cause != null && depth < DEEPEST_CAUSE; depth++) {
      if (cause instanceof StaleTokenException stale) {
        return stale;
      }
      cause = cause.getCause();
    }
    return null;
  }

  private static void refuse(HttpServletResponse response, int status, RuntimeException why)
      throws IOException {
    if (response.isCommitted()) {
      throw why;
    }
    response.reset();
    response.setStatus(status);
    response.setContentType("text/plain;charset=UTF-8");
    response.getWriter().println(why.getMessage());
  }
}

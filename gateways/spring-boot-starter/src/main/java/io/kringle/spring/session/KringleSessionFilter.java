package io.kringle.spring.session;

import io.kringle.KringleException;
import io.kringle.common.io.Logs;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;
import org.springframework.session.web.http.HttpSessionIdResolver;
import org.springframework.session.web.http.SessionRepositoryFilter;

/**
 * Extends Spring Session's filter, which saves a session only when a dispatch ends or flushes, to
 * the whole life of a request. One thread keeps the sessions of running requests from expiring.
 * Thread-safe.
 */
public final class KringleSessionFilter extends SessionRepositoryFilter<KringleSession> {
  /** Well below the shortest timeout of an {@code HttpSession}, which is one second. */
  private static final long KEEP_ALIVE_MILLIS = 100;

  private static final String REQUEST_ATTRIBUTE = SessionRequest.class.getName();

  private final KringleSessionRepository sessions;
  private final HttpSessionIdResolver ids;

  /** Bounded by the number of requests that the web server accepts. */
  private final Set<KringleSession> inUse = ConcurrentHashMap.newKeySet();

  private final ScheduledExecutorService timer;

  /** Creates a filter and starts its thread, which runs until {@link #destroy}. */
  public KringleSessionFilter(KringleSessionRepository sessions, HttpSessionIdResolver ids) {
    super(sessions);
    this.sessions = sessions;
    this.ids = new NewIdsOnly(ids);
    setHttpSessionIdResolver(this.ids);
    CustomizableThreadFactory threads = new CustomizableThreadFactory("kringle-sessions-");
    threads.setDaemon(true);
    timer = Executors.newSingleThreadScheduledExecutor(threads);
    var _ =
        timer.scheduleWithFixedDelay(
            () -> inUse.forEach(KringleSessionFilter::keepAlive),
            KEEP_ALIVE_MILLIS,
            KEEP_ALIVE_MILLIS,
            TimeUnit.MILLISECONDS);
  }

  private static void keepAlive(KringleSession session) {
    try {
      session.keepAlive();
    } catch (KringleException failure) {
      Logs.get(KringleSessionFilter.class)
          .debug("Will retry to renew a session that is in use", failure);
    }
  }

  @Override
  protected void doFilterInternal(
      HttpServletRequest request, HttpServletResponse response, FilterChain chain)
      throws ServletException, IOException {
    SessionRequest use =
        request.getAttribute(REQUEST_ATTRIBUTE) instanceof SessionRequest known
            ? known
            : new SessionRequest(sessions, ids, inUse, request, response);
    request.setAttribute(REQUEST_ATTRIBUTE, use);
    boolean hasFailed = true;
    try {
      super.doFilterInternal(
          request,
          response,
          (inner, output) ->
              use.dispatch((HttpServletRequest) inner, (HttpServletResponse) output, chain));
      hasFailed = false;
    } finally {
      use.endDispatch(hasFailed);
    }
  }

  @Override
  public void destroy() {
    timer.shutdownNow();
  }
}

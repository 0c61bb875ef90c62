package io.kringle.spring.session;

import jakarta.servlet.AsyncContext;
import jakarta.servlet.AsyncEvent;
import jakarta.servlet.AsyncListener;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpSession;
import java.io.IOException;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.session.web.http.HttpSessionIdResolver;

/** Follows the session of one request through its dispatches and threads. Thread-safe. */
final class SessionRequest implements AsyncListener {
  private final KringleSessionRepository sessions;
  private final HttpSessionIdResolver ids;
  private final Set<KringleSession> inUse;
  private final HttpServletRequest request;
  private final HttpServletResponse response;

  private volatile @Nullable KringleSession session;

  /** While this holds, Spring Session is going to save the session and send its id. */
  private volatile boolean isDispatching;

  private volatile boolean hasChangedId;
  private volatile boolean isAsync;
  private volatile boolean hasEnded;

  SessionRequest(
      KringleSessionRepository sessions,
      HttpSessionIdResolver ids,
      Set<KringleSession> inUse,
      HttpServletRequest request,
      HttpServletResponse response) {
    this.sessions = sessions;
    this.ids = ids;
    this.inUse = inUse;
    this.request = request;
    this.response = response;
  }

  void dispatch(HttpServletRequest inner, HttpServletResponse output, FilterChain chain)
      throws ServletException, IOException {
    isDispatching = true;
    hasEnded = false;
    try {
      chain.doFilter(new Wrapper(inner, output), output);
    } finally {
      isDispatching = false;
      KringleSession current = session;
      if (current != null) {
        current.writeThrough();
      }
    }
  }

  /** Follows Spring Session's save, which sends a changed id only if it succeeds. */
  void endDispatch(boolean hasFailed) {
    if (!isAsync) {
      release();
    }
    KringleSession current = session;
    if (hasFailed && hasChangedId && current != null) {
      ids.setSessionId(request, response, current.getId());
    }
  }

  private void use(HttpSession wrapped) {
    KringleSession next = (KringleSession) wrapped.getAttribute(KringleSession.SELF);
    boolean isFirstUse = hold(next);
    if (isFirstUse && !isDispatching) {
      next.writeThrough();
      if (wrapped.isNew()) {
        sessions.save(next);
        ids.setSessionId(request, response, next.getId());
      }
    }
  }

  /** Returns whether the session is another than before. */
  private synchronized boolean hold(KringleSession next) {
    KringleSession previous = session;
    if (previous != null && previous != next) {
      inUse.remove(previous);
    }
    session = next;
    if (!hasEnded) {
      inUse.add(next);
    }
    return previous != next;
  }

  private synchronized void release() {
    hasEnded = true;
    KringleSession current = session;
    if (current != null) {
      inUse.remove(current);
    }
  }

  /** Saves the time of the last access, and the objects that were changed in place. */
  @Override
  public void onComplete(AsyncEvent event) {
    release();
    KringleSession current = session;
    boolean isSaved = false;
    try {
      if (current != null) {
        current.saveIfWritingThrough();
      }
      isSaved = true;
    } finally {
      // The container only logs the exception of a listener.
      if (!isSaved && !response.isCommitted()) {
        response.setStatus(HttpServletResponse.SC_INTERNAL_SERVER_ERROR);
      }
    }
  }

  @Override
  public void onStartAsync(AsyncEvent event) {
    event.getAsyncContext().addListener(this);
  }

  @Override
  public void onTimeout(AsyncEvent event) {}

  @Override
  public void onError(AsyncEvent event) {}

  private final class Wrapper extends HttpServletRequestWrapper {
    private final HttpServletResponse output;

    Wrapper(HttpServletRequest inner, HttpServletResponse output) {
      super(inner);
      this.output = output;
    }

    @Override
    public @Nullable HttpSession getSession() {
      return getSession(true);
    }

    @Override
    public @Nullable HttpSession getSession(boolean create) {
      HttpSession wrapped = super.getSession(create);
      if (wrapped != null) {
        use(wrapped);
      }
      return wrapped;
    }

    @Override
    public String changeSessionId() {
      if (getSession(false) == null) {
        return super.changeSessionId();
      }
      hasChangedId = true;
      String id = super.changeSessionId();
      if (!isDispatching) {
        ids.setSessionId(request, response, id);
      }
      return id;
    }

    /** The container's own request would have the container's own session. */
    @Override
    public AsyncContext startAsync() {
      return startAsync(this, output);
    }

    @Override
    public AsyncContext startAsync(ServletRequest outer, ServletResponse outerOutput) {
      AsyncContext context = super.startAsync(outer, outerOutput);
      if (!isAsync) {
        isAsync = true;
        context.addListener(SessionRequest.this);
      }
      return context;
    }
  }
}

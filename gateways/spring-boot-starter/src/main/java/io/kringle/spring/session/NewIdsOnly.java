package io.kringle.spring.session;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.util.List;
import org.springframework.session.web.http.HttpSessionIdResolver;

/**
 * Never sends a client the session id of its own request. Spring Session does so on an error page
 * if another request has changed the id, which would replace the new cookie and log the user out.
 */
record NewIdsOnly(HttpSessionIdResolver ids) implements HttpSessionIdResolver {

  @Override
  public List<String> resolveSessionIds(HttpServletRequest request) {
    return ids.resolveSessionIds(request);
  }

  @Override
  public void setSessionId(HttpServletRequest request, HttpServletResponse response, String id) {
    if (!resolveSessionIds(request).contains(id)) {
      ids.setSessionId(request, response, id);
    }
  }

  @Override
  public void expireSession(HttpServletRequest request, HttpServletResponse response) {
    ids.expireSession(request, response);
  }
}

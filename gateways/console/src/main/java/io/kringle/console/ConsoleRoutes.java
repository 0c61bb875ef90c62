package io.kringle.console;

import static io.kringle.common.access.Role.MONITOR;
import static io.kringle.http.model.Parameter.text;
import static io.kringle.http.route.RouteBuilder.get;

import io.kringle.http.route.Body;
import io.kringle.http.route.ProblemException;
import io.kringle.http.route.Request;
import io.kringle.http.route.Route;
import io.kringle.http.route.RouteProvider;
import io.kringle.http.server.Response;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The routes that serve the web console. Its files contain no data, so they need no token. */
public final class ConsoleRoutes implements RouteProvider {
  /**
   * Allows only the node's own files and API. Trusted Types make the browser reject any attempt to
   * parse a string as HTML, so stored data cannot become markup even through a faulty page.
   */
  private static final String POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self';"
          + " base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
          + " require-trusted-types-for 'script'";

  private final ConsoleFiles files = new ConsoleFiles(ConsoleRoutes.class.getClassLoader());

  @Override
  public String tag() {
    return "console";
  }

  @Override
  public List<Route> routes() {
    return List.of(
        get("getConsole", "/", MONITOR, "returns the [web console](../guides/console.md)")
            .anonymous()
            .statuses(200, 304, 404)
            .headers(text("If-None-Match"))
            .responseHeaders("ETag")
            .returns(Body.of("text/html"), 200)
            .to(request -> serve(request, "index.html")),
        get("getConsoleFile", "/console/{file...}", MONITOR, "returns a file of the web console")
            .anonymous()
            .statuses(200, 304, 404)
            .headers(text("If-None-Match"))
            .responseHeaders("ETag")
            .returns(Body.BYTES, 200)
            .to(this::serve));
  }

  private CompletionStage<Response> serve(Request request, String name) {
    if (!request.settings().console()) {
      throw new ProblemException(
          404, "the web console is disabled; set kringle.http-gateway.console to true");
    }
    ConsoleFiles.Content file =
        files.find(name).orElseThrow(() -> new ProblemException(404, "no such console file"));
    boolean isCached = request.header("If-None-Match").filter(file.tag()::equals).isPresent();
    Response response = isCached ? Response.of(304) : Response.of(200, file.type(), file.bytes());
    return CompletableFuture.completedFuture(
        response
            .header("ETag", file.tag())
            .header("Cache-Control", "no-cache")
            .header("Content-Security-Policy", POLICY));
  }
}

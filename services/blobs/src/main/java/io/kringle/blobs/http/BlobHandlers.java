package io.kringle.blobs.http;

import static io.kringle.common.access.Role.READ;
import static io.kringle.common.access.Role.WRITE;
import static io.kringle.http.route.ProblemException.badRequest;
import static io.kringle.http.route.Responses.ok;
import static io.kringle.http.route.Responses.okOr404;
import static io.kringle.http.route.Responses.problem;

import io.kringle.BlobPage;
import io.kringle.BlobStatus;
import io.kringle.KringleBlobs;
import io.kringle.http.route.ProblemException;
import io.kringle.http.route.Request;
import io.kringle.http.server.Response;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Handles the HTTP requests that list, describe and name blobs. */
final class BlobHandlers {
  private static final int DEFAULT_PAGE_SIZE = 100;

  private BlobHandlers() {}

  static CompletionStage<Response> list(Request request) {
    BlobAccess access = new BlobAccess(request, READ);
    String after = request.query().text("after").orElse("");
    int limit =
        request.query().count("limit", KringleBlobs.MAX_PAGE_SIZE).orElse(DEFAULT_PAGE_SIZE);
    return ok(
        request
            .after(request.node().blobs().list(after, limit))
            .thenApply(page ->
                new BlobPage(page.blobs().stream().map(access::describe).toList(), page.next())));
  }

  static CompletionStage<Response> status(Request request, String blob) {
    BlobAccess access = new BlobAccess(request, READ);
    return ok(
        request
            .after(access.find(blob).thenCompose(info -> request.node().blobs().stat(info.id())))
            .thenApply(status -> new BlobStatus(access.describe(status.info()), status.nodes())));
  }

  static CompletionStage<Response> resolve(Request request, String name) {
    return okOr404(
        request
            .node()
            .blobs()
            .resolve(name)
            .thenApply(found -> found.map(id -> new BlobJson.Name(name, id))),
        missing(name));
  }

  /** A name grants access to its blob, so the caller must have that access already. */
  static CompletionStage<Response> setName(Request request, String name) {
    String id = request.query().text("id").orElseThrow(() -> badRequest("id is required"));
    return new BlobAccess(request, WRITE)
        .find(id)
        .thenCompose(blob ->
            request.charging("blobs/" + name, () -> move(request, name, Optional.of(blob.id()))));
  }

  static CompletionStage<Response> deleteName(Request request, String name) {
    return move(request, name, Optional.empty());
  }

  private static CompletionStage<Response> move(Request request, String name, Optional<String> id) {
    KringleBlobs blobs = request.node().blobs();
    Optional<String> given = request.query().text("expected");
    CompletionStage<Optional<String>> expected =
        given.isPresent()
            ? CompletableFuture.completedFuture(given.filter(text -> !text.isEmpty()))
            : blobs.resolve(name);
    return expected
        .thenCompose(old -> {
          if (old.isEmpty() && id.isEmpty()) {
            throw new ProblemException(404, missing(name));
          }
          return blobs.compareAndSetName(name, old, id);
        })
        .thenApply(isMoved ->
            isMoved
                ? Response.of(204)
                : problem(409, "the name '" + name + "' has changed; read it again"));
  }

  private static String missing(String name) {
    return "no blob has the name '" + name + "'";
  }
}

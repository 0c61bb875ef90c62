package io.kringle.blobs.http;

import io.kringle.BlobInfo;
import io.kringle.KringleException;
import io.kringle.blobs.messages.BlobId;
import io.kringle.common.access.Role;
import io.kringle.http.route.ProblemException;
import io.kringle.http.route.Request;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Applies the key prefixes of an access token to blobs. The prefixes cover names, and a restricted
 * token reaches a blob only through a name that they cover. An id is no secret, since anyone can
 * compute it from the content or find it in a log, so an id alone grants nothing.
 */
record BlobAccess(Request request, Role role) {
  /** Rejects the request with 403 unless the caller may use a name, or blobs without a name. */
  void require(Optional<String> name) {
    ProblemException.forbidIf(
        request
            .caller()
            .keyDenial(role, name.orElse(""))
            .map(denial ->
                denial + "; it can use a blob only through a name with a permitted prefix"));
  }

  /**
   * Looks up a blob by id or name, and fails with 403 unless the caller may use it. Handlers go on
   * with the id, because the name may move.
   */
  CompletionStage<BlobInfo> find(String blob) {
    boolean isId = BlobId.isValid(blob);
    if (!isId) {
      require(Optional.of(blob));
    }
    return request
        .node()
        .blobs()
        .info(blob)
        .exceptionallyCompose(thrown -> {
          // A restricted token does not learn which ids exist.
          if (isId
              && ProblemException.unwrap(thrown) instanceof KringleException failure
              && failure.kind() == KringleException.Kind.NOT_FOUND) {
            require(Optional.empty());
          }
          return CompletableFuture.failedFuture(thrown);
        })
        .thenApply(info -> {
          if (isId && visibleNames(info).isEmpty()) {
            require(Optional.empty());
          }
          return info;
        });
  }

  /** Describes a blob without the names that the caller may not see. */
  BlobInfo describe(BlobInfo blob) {
    return new BlobInfo(
        blob.id(),
        blob.length(),
        blob.pieces(),
        blob.copies(),
        blob.wantedCopies(),
        blob.created(),
        visibleNames(blob));
  }

  private List<String> visibleNames(BlobInfo blob) {
    return blob.names().stream()
        .filter(name -> request.caller().keyDenial(role, name).isEmpty())
        .toList();
  }
}

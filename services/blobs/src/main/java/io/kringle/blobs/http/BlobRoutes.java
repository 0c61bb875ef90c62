package io.kringle.blobs.http;

import static io.kringle.common.access.Role.ADMIN;
import static io.kringle.common.access.Role.READ;
import static io.kringle.common.access.Role.WRITE;
import static io.kringle.http.model.Parameter.integer;
import static io.kringle.http.model.Parameter.text;
import static io.kringle.http.route.Responses.noContent;
import static io.kringle.http.route.Responses.noContentOr404;
import static io.kringle.http.route.RouteBuilder.delete;
import static io.kringle.http.route.RouteBuilder.get;
import static io.kringle.http.route.RouteBuilder.post;
import static io.kringle.http.route.RouteBuilder.put;

import io.kringle.BlobInfo;
import io.kringle.BlobPage;
import io.kringle.BlobStatus;
import io.kringle.http.model.ProblemJson;
import io.kringle.http.route.Body;
import io.kringle.http.route.Route;
import io.kringle.http.route.RouteProvider;
import io.kringle.http.route.Scope;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The HTTP endpoints that store, read, distribute and name blobs. */
public final class BlobRoutes implements RouteProvider {
  @Override
  public String tag() {
    return "blobs";
  }

  @Override
  public List<Route> routes() {
    return Stream.of(transfers(), management(), names()).flatMap(List::stream).toList();
  }

  private static List<Route> transfers() {
    return List.of(
        post("putBlob", BlobPaths.BLOBS, WRITE, "stores the request body as a [blob](#blobs)")
            .scope(Scope.HANDLER)
            .parameters(text("name"), text("expected"), integer("copies"))
            .longRunning()
            .statuses(201, 409, 413, 415, 507)
            .accepts(Body.BYTES)
            .returns(Body.json(BlobInfo.class), 201)
            .responseHeaders("ETag", "Location")
            .to(BlobTransfers::upload),
        get(
                "getBlob",
                BlobPaths.BLOB,
                READ,
                "returns the bytes of a blob, or a [range](#downloading-blobs)")
            .scope(Scope.HANDLER)
            .headers(text("Range"), text("If-Range"), text("If-Match"), text("If-None-Match"))
            .statuses(200, 206, 304, 404, 412, 416, 422, 507)
            .returns(Body.of(BlobTransfers.TYPE), 200, 206)
            .responseHeaders("ETag", "Accept-Ranges", "Content-Range")
            .to(BlobTransfers::download),
        post("pushBlob", BlobPaths.PUSH, WRITE, "makes nodes [download](#pushing-blobs) a blob")
            .scope(Scope.HANDLER)
            .parameters(text("tag"))
            .statuses(200, 404)
            .events(
                BlobTransfers.GAUGE,
                Map.of(
                    BlobJson.DELIVERY, Body.json(BlobJson.Delivery.class),
                    BlobJson.DONE, Body.json(BlobJson.Pushed.class),
                    BlobJson.ERROR, Body.json(ProblemJson.class)))
            .to(BlobTransfers::push));
  }

  private static List<Route> management() {
    return List.of(
        get("listBlobs", BlobPaths.BLOBS, READ, "lists the blobs of the ring")
            .parameters(text("after"), integer("limit"))
            .returns(BlobPage.class)
            .to(BlobHandlers::list),
        get("getBlobStatus", BlobPaths.STATUS, READ, "describes a blob and each node's pieces")
            .scope(Scope.HANDLER)
            .statuses(200, 404)
            .returns(BlobStatus.class)
            .to(BlobHandlers::status),
        delete("deleteBlob", BlobPaths.BLOB, WRITE, "deletes a blob and all its names")
            .statuses(204, 404)
            .to((request, blob) ->
                noContentOr404(
                    request.node().blobs().delete(blob), "there is no blob '" + blob + "'")),
        put("pinBlob", BlobPaths.PIN, ADMIN, "downloads a blob to this node, and keeps it there")
            .longRunning()
            .statuses(204, 404, 422, 507)
            .to((request, blob) -> noContent(request.node().blobs().pin(blob))),
        delete("unpinBlob", BlobPaths.PIN, ADMIN, "allows this node to evict a blob again")
            .statuses(204, 404)
            .to((request, blob) -> noContent(request.node().blobs().unpin(blob))));
  }

  private static List<Route> names() {
    return List.of(
        get("getBlobName", BlobPaths.NAME, READ, "returns the id that a [name](#blob-names) holds")
            .statuses(200, 404)
            .returns(BlobJson.Name.class)
            .to(BlobHandlers::resolve),
        put("setBlobName", BlobPaths.NAME, WRITE, "creates a name, or moves it to another blob")
            .parameters(text("id").required(), text("expected"))
            .statuses(204, 404, 409, 413)
            .to(BlobHandlers::setName),
        delete("deleteBlobName", BlobPaths.NAME, WRITE, "removes a name, but not its blob")
            .parameters(text("expected"))
            .statuses(204, 404, 409)
            .to(BlobHandlers::deleteName));
  }
}

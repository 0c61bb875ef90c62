package io.kringle.blobs.http;

import static io.kringle.common.access.Role.READ;
import static io.kringle.common.access.Role.WRITE;
import static io.kringle.http.route.ProblemException.badRequest;
import static io.kringle.http.route.ProblemException.conflicting;
import static io.kringle.http.route.Responses.json;

import io.kringle.BlobDelivery;
import io.kringle.BlobInfo;
import io.kringle.BlobOptions;
import io.kringle.KringleBlobs;
import io.kringle.blobs.runtime.BlobRoom;
import io.kringle.http.model.EndedJson;
import io.kringle.http.route.EntityTags;
import io.kringle.http.route.ProblemException;
import io.kringle.http.route.Request;
import io.kringle.http.route.SharedLimit;
import io.kringle.http.route.StreamSlots;
import io.kringle.http.server.Response;
import io.kringle.http.stream.DownloadStream;
import io.kringle.http.stream.EventQueue;
import io.kringle.http.stream.EventStream;
import io.kringle.http.stream.QueuedEvent;
import io.kringle.http.stream.UploadStream;
import io.netty.handler.codec.http.HttpMethod;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Handles the HTTP requests that upload, download and push blobs, and limits their number. */
final class BlobTransfers {
  static final String GAUGE = "kringle.http.blob.streams";

  /** Never a guessed type: a browser would run an uploaded page with the console's origin. */
  static final String TYPE = "application/octet-stream";

  /** An upload occupies a thread, and so does a download while it waits for a piece. */
  private static final int MAX_UPLOADS = 16;

  private static final int MAX_DOWNLOADS = 128;

  private final SharedLimit uploads = limit(MAX_UPLOADS, "uploads");
  private final SharedLimit downloads = limit(MAX_DOWNLOADS, "downloads");
  private final UploadShares shares = new UploadShares();

  private BlobTransfers() {}

  private static SharedLimit limit(int max, String what) {
    return new SharedLimit(
        max,
        what,
        "%d %s are in progress, which is this node's maximum; retry, or use another node"
            .formatted(max, what));
  }

  private static BlobTransfers of(Request request) {
    return request.context().frontend().shared(BlobTransfers.class, BlobTransfers::new);
  }

  /** Takes a permit and a stream slot, and returns the action that frees both. */
  private static Runnable admit(Request request, SharedLimit permits) {
    return request.context().slots().take(request.caller(), GAUGE).within(permits)::release;
  }

  static CompletionStage<Response> upload(Request request) {
    BlobOptions options = options(request);
    BlobAccess access = new BlobAccess(request, WRITE);
    access.require(options.name());
    request.requireUncompressed();
    if (request.body().length().orElse(0) > KringleBlobs.MAX_LENGTH) {
      throw new ProblemException(413, "a blob has at most " + KringleBlobs.MAX_LENGTH + " bytes");
    }
    Runnable release = admit(request, of(request).uploads);
    KringleBlobs blobs = request.node().blobs();
    UploadShares.Upload upload =
        of(request).shares
        .new Upload(
            request.caller().label(), () -> ((BlobRoom) blobs).room().toCompletableFuture().join());
    return conflicting(
            request.charging(
                "blobs/" + options.name().orElse(""),
                () -> UploadStream.pipe(request, body -> blobs.put(upload.limit(body), options))))
        .whenComplete((blob, failure) -> upload.close())
        .whenComplete((blob, failure) -> release.run())
        .thenApply(blob ->
            json(201, access.describe(blob))
                .header("ETag", tag(blob))
                .header("Location", BlobPaths.BLOBS + "/" + blob.id()));
  }

  private static BlobOptions options(Request request) {
    Optional<String> name = request.query().text("name");
    Optional<String> expected = request.query().text("expected");
    if (expected.isPresent() && name.isEmpty()) {
      throw badRequest("expected is the id that a name must hold, so it requires name");
    }
    Optional<Integer> copies = request.query().count("copies", BlobOptions.MAX_COPIES);
    return new BlobOptions(name, expected, copies.map(OptionalInt::of).orElse(OptionalInt.empty()));
  }

  static CompletionStage<Response> download(Request request, String blob) {
    return request
        .after(new BlobAccess(request, READ).find(blob))
        .thenCompose(info ->
            content(request, info)
                .thenApply(response ->
                    response
                        .header("ETag", tag(info))
                        .header("Accept-Ranges", "bytes")
                        .header("Cache-Control", "private, no-cache")
                        .header("Content-Disposition", "attachment")));
  }

  /** Evaluates the conditions in the order of RFC 9110, section 13.2.2. */
  private static CompletionStage<Response> content(Request request, BlobInfo blob) {
    if (!EntityTags.of(request.http(), "If-Match").map(t -> t.hasStrong(blob.id())).orElse(true)) {
      throw new ProblemException(412, "If-Match does not have the blob's id, " + blob.id());
    }
    if (EntityTags.of(request.http(), "If-None-Match").map(t -> t.has(blob.id())).orElse(false)) {
      return CompletableFuture.completedFuture(Response.of(304));
    }
    if (request.http().method().equals(HttpMethod.HEAD)) {
      return CompletableFuture.completedFuture(
          Response.of(200)
              .header("Content-Type", TYPE)
              .header("Content-Length", String.valueOf(blob.length())));
    }
    Optional<ByteRange> range =
        request
            .header("Range")
            .filter(any -> request.header("If-Range").map(tag(blob)::equals).orElse(true))
            .flatMap(header -> ByteRange.parse(header, blob.length()));
    ByteRange part = range.orElse(new ByteRange(0, blob.length()));
    Runnable release = admit(request, of(request).downloads);
    return DownloadStream.open(
            request.node().blobs().read(blob.id(), part.offset(), part.length()),
            part.length(),
            release)
        .thenApply(body ->
            range.isEmpty()
                ? Response.of(200, TYPE, part.length(), body)
                : Response.of(206, TYPE, part.length(), body)
                    .header("Content-Range", part.contentRange(blob.length())));
  }

  private static String tag(BlobInfo blob) {
    return '"' + blob.id() + '"';
  }

  /** Responds with an event stream, whose heartbeats keep proxies from ending a long push. */
  static CompletionStage<Response> push(Request request, String blob) {
    return new BlobAccess(request, WRITE).find(blob).thenApply(info -> push(request, info));
  }

  private static Response push(Request request, BlobInfo blob) {
    StreamSlots.Slot slot = request.context().slots().take(request.caller(), GAUGE);
    // Bounded by the number of nodes.
    EventQueue events = new EventQueue(Integer.MAX_VALUE);
    slot.onShutdown(() -> events.end(EndedJson.NODE_STOPS));
    KringleBlobs blobs = request.node().blobs();
    Optional<String> tag = request.query().text("tag");
    request
        .after(
            tag.isPresent() ? blobs.distribute(blob.id(), tag.get()) : blobs.distribute(blob.id()))
        .whenComplete((deliveries, failure) -> {
          if (failure == null) {
            report(blob, deliveries, events);
          } else {
            events.offer(event(BlobJson.ERROR, ProblemException.of(failure).json()));
          }
          events.end();
        });
    return EventStream.response(request, new byte[0], events, slot::release);
  }

  private static void report(BlobInfo blob, List<BlobDelivery> deliveries, EventQueue events) {
    deliveries.forEach(each -> events.offer(event(BlobJson.DELIVERY, BlobJson.Delivery.of(each))));
    int failed = (int) deliveries.stream().filter(each -> each.failure().isPresent()).count();
    events.offer(event(BlobJson.DONE, new BlobJson.Pushed(blob.id(), deliveries.size(), failed)));
  }

  private static QueuedEvent event(String type, Object data) {
    return QueuedEvent.of(QueuedEvent.json(type, data));
  }
}

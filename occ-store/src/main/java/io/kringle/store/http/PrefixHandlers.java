package io.kringle.store.http;

import static io.kringle.http.route.Responses.ok;

import io.kringle.DeletedPage;
import io.kringle.KringleStore;
import io.kringle.ScanOptions;
import io.kringle.StoreEntry;
import io.kringle.http.model.JsonBytes;
import io.kringle.http.route.Parameters;
import io.kringle.http.route.Request;
import io.kringle.http.server.Response;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Serves the HTTP requests that list, count or delete the keys with a prefix. Only the prefix is
 * checked against the caller's token, because a start key or a cursor can only narrow its range.
 */
final class PrefixHandlers {
  private PrefixHandlers() {}

  static CompletionStage<Response> scan(Request request) {
    return ok(
        request
            .after(request.node().store().scan(options(request.query())))
            .thenApply(page ->
                new StoreJson.Page(
                    page.entries().stream().map(PrefixHandlers::entry).toList(),
                    page.next(),
                    Optional.of(page.missing()).filter(ranges -> !ranges.isEmpty()))));
  }

  static CompletionStage<Response> scanKeys(Request request) {
    return ok(request.after(request.node().store().scanKeys(options(request.query()))));
  }

  static CompletionStage<Response> count(Request request) {
    String prefix = options(request.query()).prefix();
    return ok(request.node().store().count(prefix).thenApply(StoreJson.Count::new));
  }

  static CompletionStage<Response> delete(Request request) {
    KringleStore store = FenceHandlers.guardedStore(request);
    ScanOptions options = options(request.query());
    CompletionStage<DeletedPage> done =
        request.query().text("limit").isPresent() || options.after().isPresent()
            ? store.deletePage(options)
            : store
                .deleteByPrefix(options.prefix())
                .thenApply(all -> new DeletedPage(all, Optional.empty()));
    return ok(done);
  }

  private static ScanOptions options(Parameters query) {
    ScanOptions options =
        ScanOptions.prefix(query.text("prefix").orElse(""))
            .withFrom(query.text("from").orElse(""))
            .withAfter(query.text("after"));
    ScanOptions limited = query.count("limit").map(options::withLimit).orElse(options);
    return query.flag("partial") ? limited.allowingPartial() : limited;
  }

  static StoreJson.Entry entry(StoreEntry entry) {
    return new StoreJson.Entry(
        entry.key(),
        entry.version(),
        entry.contentType(),
        JsonBytes.of(entry.value()),
        entry.fence().stream().boxed().findFirst(),
        entry.timeToLive().map(Duration::toMillis));
  }
}

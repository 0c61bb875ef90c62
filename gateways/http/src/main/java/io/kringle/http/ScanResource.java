package io.kringle.http;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kringle.KringleStore;
import io.kringle.StoreEntry;
import io.kringle.StorePage;
import io.kringle.auth.ReservedKeys;
import io.kringle.http.server.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** {@code /v1/kv}: all records, page by page. */
final class ScanResource {
  private static final int DEFAULT_LIMIT = 100;

  private final KringleStore store;

  ScanResource(KringleStore store) {
    this.store = store;
  }

  CompletionStage<Response> page(Request request) {
    Parameters query = request.query();
    String prefix = query.text("prefix").orElse("");
    int limit = query.count("limit").orElse(DEFAULT_LIMIT);
    return request
        .after(scan(query.text("after"), prefix, limit, new ArrayList<>()))
        .thenApply(page -> Json.response(200, json(page)));
  }

  /**
   * Reads a page without the reserved keys. A cursor names the last entry of its page, so a page
   * that ends with a reserved key is extended, one entry at a time, until it ends with another.
   */
  private CompletionStage<StorePage> scan(
      Optional<String> after, String prefix, int limit, List<StoreEntry> visible) {
    return store
        .scan(after, prefix, limit)
        .thenCompose(
            page -> {
              boolean endsWithReserved = false;
              for (StoreEntry entry : page.entries()) {
                endsWithReserved = ReservedKeys.contain(entry.key());
                if (!endsWithReserved) {
                  visible.add(entry);
                }
              }
              return endsWithReserved && page.next().isPresent()
                  ? scan(page.next(), prefix, 1, visible)
                  : CompletableFuture.completedFuture(new StorePage(visible, page.next()));
            });
  }

  private static ObjectNode json(StorePage page) {
    ObjectNode json = Json.object();
    ArrayNode records = json.putArray("records");
    page.entries().forEach(entry -> records.add(json(entry)));
    page.next().ifPresent(next -> json.put("next", next));
    return json;
  }

  private static ObjectNode json(StoreEntry entry) {
    ObjectNode json = Json.object().put("key", entry.key()).put("version", entry.version());
    entry.contentType().ifPresent(type -> json.put("contentType", type));
    return Json.putValue(json, entry.value().orElseThrow());
  }
}

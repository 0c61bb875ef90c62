package io.kringle.cli.caches;

import io.kringle.CacheStatus;
import io.kringle.caches.http.CacheJson;
import io.kringle.caches.http.CachePaths;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.support.TextTable;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Lists and clears caches. */
@Command(name = "cache", description = "List and clear caches.")
public final class CacheCommand {
  private static final String NONE = "-";

  @Command(
      description = {
        "List the caches with their entries, size, hit rate and evictions.",
        "Sizes leave out replicas, and reads leave out the hits of near caches."
      })
  void list(
      @Mixin ClientOptions node,
      @Parameters(arity = "0..1", paramLabel = "PREFIX", description = "The start of the names.")
          Optional<String> prefix) {
    node.print(
        node.client().get(CachePaths.CACHES).param("prefix", prefix),
        CacheJson.Listing.class,
        CacheCommand::format);
  }

  private static String format(CacheJson.Listing listing) {
    TextTable table =
        new TextTable("CACHE", "ENTRIES", "SIZE", "MAXIMUM", "READS", "HIT RATE", "EVICTIONS");
    for (CacheStatus cache : listing.caches()) {
      long reads = cache.hits() + cache.misses();
      table.add(
          cache.name(),
          cache.entries(),
          TextTable.size(cache.bytes()),
          cache.maxBytes().isPresent() ? TextTable.size(cache.maxBytes().getAsLong()) : NONE,
          reads,
          reads > 0 ? String.format(Locale.ROOT, "%.1f%%", 100 * cache.hitRate()) : NONE,
          cache.evictions());
    }
    return listing.caches().isEmpty() ? "no caches" : table.toString();
  }

  @Command(
      description = {
        "Remove all entries of a cache, and print their number.",
        "This is not atomic; repeat the command if it fails."
      })
  void clear(
      @Mixin ClientOptions node,
      @Parameters(paramLabel = "CACHE", description = "The cache.") String cache) {
    node.print(
        node.client().delete(CachePaths.CACHE, cache).flag("all", true).noTimeout(),
        CacheJson.Cleared.class,
        cleared ->
            "removed " + cleared.removed() + (cleared.removed() == 1 ? " entry" : " entries"));
  }
}

package io.kringle.blobs.protocol;

import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.BlobMessage.Found;
import io.kringle.blobs.messages.BlobMessage.Lookup;
import io.kringle.blobs.messages.BlobMessage.MoveName;
import io.kringle.blobs.messages.BlobMessage.NameState;
import io.kringle.blobs.messages.BlobMessage.Outcome;
import io.kringle.blobs.messages.BlobMessage.ReadName;
import io.kringle.blobs.messages.CatalogItem;
import io.kringle.blobs.messages.CatalogItem.Name;
import io.kringle.common.Async;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.replication.service.CollectionView;
import io.kringle.replication.service.ServiceContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Maps the names of blobs to their ids, in one shard of the blob catalog for one term.
 *
 * <p>Invariant: if the entry of a blob disagrees with a name, the name lists that blob as stale.
 * The move of a name and that note are one change. The leader then asks the stale entries to
 * refresh themselves, so they catch up even if the node that moved the name dies.
 */
final class NameTable {
  private static final int MAX_CONCURRENT_NAMES = 4;
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private final ServiceContext context;
  private final CatalogClient catalog;

  /** Every name with stale entries is in one of these two sets. */
  private final Set<String> waiting = new LinkedHashSet<>();

  private final Set<String> refreshing = new HashSet<>();

  NameTable(ServiceContext context, CatalogClient catalog) {
    this.context = context;
    this.catalog = catalog;
  }

  /** Continues the work of earlier leaders. */
  void start() {
    context
        .items()
        .all(Name.class, Name.PREFIX)
        .map(CollectionView.Found::item)
        .filter(name -> !name.staleEntries().isEmpty())
        .forEach(name -> waiting.add(name.name()));
    refreshWaiting();
  }

  private Name get(String name) {
    return context
        .items()
        .find(Name.class, Name.PREFIX + name)
        .orElseGet(() -> new Name(name, Optional.empty(), false, List.of(), 0));
  }

  /** Runs an action that reads a name, once that is in memory. */
  private void whenLoaded(String name, Runnable action) {
    context.guard(() -> context.whenLoaded(() -> get(name), action));
  }

  Result<NameState> read(ReadName read) {
    return Result.ok(new NameState(false, get(read.name()).target()));
  }

  Result<NameState> move(MoveName move) {
    Name before = get(move.name());
    if (move.isConditional() && !before.current().equals(move.expected())) {
      return Result.ok(new NameState(false, before.current()));
    }
    if (before.staleEntries().size() >= CatalogItem.MAX_STALE_ENTRIES) {
      return Result.failed(
          Failure.Kind.UNAVAILABLE, "the earlier blobs of this name have not noted its moves yet");
    }
    NameState response = new NameState(true, before.target());
    CollectionView.WriteBatch batch = context.items().batch();
    batch.respondWith(response);
    if (before.target().isEmpty() && move.target().isPresent()) {
      batch.markAddsData();
    }
    List<BlobId> stale = before.withStaleTarget().staleEntries();
    return write(batch, changed(before, move.target(), false, stale).withStaleTarget())
        .map(Result::<NameState>failed)
        .orElse(Result.ok(response));
  }

  private Name changed(Name name, Optional<BlobId> target, boolean isDangling, List<BlobId> stale) {
    return new Name(name.name(), target, isDangling, stale, context.random().nextLong());
  }

  private Optional<Failure> write(CollectionView.WriteBatch batch, Name name) {
    if (name.target().isEmpty() && name.staleEntries().isEmpty()) {
      batch.remove(Name.PREFIX + name.name());
    } else {
      batch.put(Name.PREFIX + name.name(), name);
    }
    Optional<Failure> failure = context.items().change(batch);
    if (failure.isEmpty() && !name.staleEntries().isEmpty()) {
      waiting.add(name.name());
      context.after(Duration.ZERO, this::refreshWaiting);
    }
    return failure;
  }

  /** Finds the blob of a name, with all of its names. */
  void lookup(Lookup lookup, Consumer<Result<Found>> done) {
    Name name = get(lookup.blob());
    if (name.target().isEmpty()) {
      done.accept(CatalogLeader.notFound(lookup.blob()));
      return;
    }
    catalog
        .lookupForLeader(name.target().get(), lookup.wantsManifest())
        .start(result -> whenLoaded(name.name(), () -> onLookup(lookup, name, result, done)));
  }

  private void onLookup(
      Lookup lookup, Name name, Result<Found> result, Consumer<Result<Found>> done) {
    boolean isMissing = result.hasFailed(Failure.Kind.NOT_FOUND);
    boolean isUnchanged = get(name.name()).equals(name);
    if (isMissing && !isUnchanged) {
      // The name may have moved on before its earlier blob was deleted.
      lookup(lookup, done);
      return;
    }
    // An entry that was lost and then stored again does not know its names.
    boolean isUnlisted =
        name.staleEntries().isEmpty()
            && result.fold(found -> !found.entry().names().contains(name.name()), any -> false);
    boolean isMarkWrong = (isMissing || result.isOk()) && isMissing != name.isDangling();
    if (isUnchanged && (isMarkWrong || isUnlisted)) {
      Name corrected = changed(name, name.target(), isMissing, name.staleEntries());
      write(context.items().batch(), corrected.withStaleTarget());
    }
    done.accept(
        isMissing
            ? CatalogLeader.notFound(name.name())
            : result.map(found -> found.withName(name.name())));
  }

  private void refreshWaiting() {
    waiting.stream()
        .filter(name -> !refreshing.contains(name))
        .limit(MAX_CONCURRENT_NAMES - refreshing.size())
        .toList()
        .forEach(name -> {
          waiting.remove(name);
          refreshing.add(name);
          whenLoaded(name, () -> refresh(get(name)));
        });
  }

  private void refresh(Name name) {
    List<BlobId> stale = name.staleEntries();
    Async.all(stale, stale.size() + 1, id -> catalog.refresh(id, name.name()))
        .start(all ->
            whenLoaded(name.name(), () -> all.proceed(never -> {}, each -> refreshed(name, each))));
  }

  /** Takes in the results for the stale entries, unless the name has changed meanwhile. */
  private void refreshed(Name name, List<Result<Outcome>> results) {
    boolean hasSucceeded = true;
    if (get(name.name()).equals(name)) {
      Name after = afterRefresh(name, results);
      hasSucceeded =
          (after.staleEntries().equals(name.staleEntries())
                  || write(context.items().batch(), after).isEmpty())
              && after.staleEntries().isEmpty();
    }
    if (!hasSucceeded) {
      waiting.add(name.name());
    }
    context.after(
        hasSucceeded ? Duration.ZERO : RETRY_DELAY,
        () -> {
          refreshing.remove(name.name());
          refreshWaiting();
        });
  }

  private Name afterRefresh(Name name, List<Result<Outcome>> results) {
    Optional<BlobId> target = name.target();
    boolean isDangling = name.isDangling();
    List<BlobId> stale = new ArrayList<>();
    for (int index = 0; index < results.size(); index++) {
      BlobId id = name.staleEntries().get(index);
      Result<Outcome> result = results.get(index);
      boolean isMissing = result.hasFailed(Failure.Kind.NOT_FOUND);
      if (!result.isOk() && !isMissing) {
        stale.add(id);
      } else if (target.equals(Optional.of(id))) {
        isDangling = isMissing;
        if (result.equals(Result.ok(new Outcome(false)))) {
          // The blob was deleted before it had learnt of the name.
          target = Optional.empty();
        }
      }
    }
    return changed(name, target, isDangling, stale);
  }

  boolean isIdle() {
    return waiting.isEmpty() && refreshing.isEmpty();
  }
}

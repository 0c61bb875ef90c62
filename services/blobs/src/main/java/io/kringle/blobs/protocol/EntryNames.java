package io.kringle.blobs.protocol;

import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.BlobMessage.NameBlob;
import io.kringle.blobs.messages.BlobMessage.NameState;
import io.kringle.blobs.messages.BlobMessage.Outcome;
import io.kringle.blobs.messages.BlobMessage.RefreshName;
import io.kringle.blobs.messages.CatalogItem;
import io.kringle.blobs.messages.CatalogItem.Entry;
import io.kringle.common.Failure;
import io.kringle.common.FairShare;
import io.kringle.common.Result;
import io.kringle.replication.service.OpenRequest;
import io.kringle.replication.service.ServiceContext;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Keeps each blob's list of names up to date, in one shard of the blob catalog for one term. It is
 * told only which name to look at, and reads the name itself.
 *
 * <p>Invariant: one operation runs for each blob at a time. So an entry never goes back to an older
 * state of a name, however late a request arrives.
 */
final class EntryNames {
  private final ServiceContext context;
  private final CatalogTable table;
  private final CatalogClient catalog;
  private final Set<BusyBlob> running = new HashSet<>();

  /** The key under which requests wait for the running operation of a blob. */
  private record BusyBlob(BlobId id) {}

  EntryNames(ServiceContext context, CatalogTable table, CatalogClient catalog) {
    this.context = context;
    this.table = table;
    this.catalog = catalog;
  }

  boolean isBusy(BlobId id) {
    return running.contains(new BusyBlob(id));
  }

  /** Passes the move of a name on to the name's shard, if the target can take the name. */
  void name(NameBlob request, OpenRequest<NameState> open) {
    BlobId id = request.id();
    String name = request.name();
    if (isBusy(id)) {
      open.hold(new BusyBlob(id), () -> name(request, open));
      return;
    }
    Optional<Entry> entry = table.get(id).filter(Entry::isPublished);
    Optional<Failure> full = entry.flatMap(found -> table.nameLimit(found, name));
    if (entry.isEmpty() || full.isPresent()) {
      open.complete(full.map(Result::<NameState>failed).orElse(CatalogLeader.notFound(id.hex())));
      return;
    }
    running.add(new BusyBlob(id));
    // The publication must be committed before another shard builds on it.
    String token = context.tokens().caller();
    context.items().whenCommitted(() -> forward(request, token, open));
  }

  private void forward(NameBlob request, String token, OpenRequest<NameState> open) {
    catalog.forwardMove(
        request, result -> context.guard(() -> moved(request, token, result, open)));
  }

  private void moved(
      NameBlob request, String token, Result<NameState> result, OpenRequest<NameState> open) {
    BlobId id = request.id();
    if (result instanceof Result.Ok<NameState> ok) {
      read(id, request.name(), token, refreshed -> open.respond(ok.value()));
      return;
    }
    // A request with an unknown outcome expires instead, and its sender repeats it.
    if (result instanceof Result.Failed<NameState> failed
        && failed.failure().kind() != Failure.Kind.OUTCOME_UNKNOWN) {
      open.complete(Result.failed(failed.failure()));
    }
    release(id);
  }

  void refresh(RefreshName request, OpenRequest<Outcome> open) {
    BlobId id = request.id();
    if (isBusy(id)) {
      open.hold(new BusyBlob(id), () -> refresh(request, open));
    } else {
      running.add(new BusyBlob(id));
      read(id, request.name(), FairShare.ANONYMOUS, open::complete);
    }
  }

  private void read(BlobId id, String name, String token, Consumer<Result<Outcome>> done) {
    catalog
        .readForLeader(name)
        .start(result ->
            context.guard(() -> {
              done.accept(
                  result.then(state -> list(id, name, token, state.id().equals(Optional.of(id)))));
              release(id);
            }));
  }

  private Result<Outcome> list(BlobId id, String name, String token, boolean isListed) {
    Entry entry = table.get(id).filter(Entry::isPublished).orElse(null);
    if (entry == null) {
      return table.tombstone(id).isPresent()
          ? Result.ok(new Outcome(false))
          : CatalogLeader.notFound(id.hex());
    }
    if (entry.names().contains(name) == isListed) {
      return Result.ok(new Outcome(true));
    }
    if (isListed && entry.names().size() == CatalogItem.MAX_LISTED_NAMES) {
      return Result.failed(Failure.Kind.TOO_LARGE, "the blob has too many names; remove one");
    }
    return table
        .update(
            entry
                .withName(name, isListed)
                .charging(Optional.of(name), isListed ? token : FairShare.ANONYMOUS))
        .map(Result::<Outcome>failed)
        .orElse(Result.ok(new Outcome(true)));
  }

  private void release(BlobId id) {
    running.remove(new BusyBlob(id));
    context.wake(new BusyBlob(id));
  }
}

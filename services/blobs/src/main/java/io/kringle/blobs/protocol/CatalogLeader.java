package io.kringle.blobs.protocol;

import io.kringle.Names;
import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.BlobMessage;
import io.kringle.blobs.messages.BlobMessage.Found;
import io.kringle.blobs.messages.BlobMessage.Outcome;
import io.kringle.blobs.messages.BlobMessage.Pending;
import io.kringle.blobs.messages.BlobMessage.Publication;
import io.kringle.blobs.messages.BlobMessage.Put;
import io.kringle.blobs.messages.CatalogItem;
import io.kringle.blobs.messages.CatalogItem.Entry;
import io.kringle.blobs.messages.Manifest;
import io.kringle.common.BoundedMap;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.node.spi.LayerContext;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.replication.service.OpenRequest;
import io.kringle.replication.service.ServiceContext;
import io.kringle.replication.service.ServiceState;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;

/** Serves the requests to the blob catalog during one term of its leader. */
final class CatalogLeader implements ServiceState {
  /** Keeps a page within one message, at three bytes per character. */
  private static final int MAX_PAGE_NAME_CHARS = 200_000;

  private static final Pending PENDING = new Pending();
  private static final Outcome YES = new Outcome(true);
  private static final Outcome NO = new Outcome(false);

  private final ServiceContext context;
  private final CatalogTable table;
  private final CopySupervisor supervisor;
  private final ReportHandler reports;
  private final Runnable onResigned;
  private final World world;

  /**
   * The restricted clients that have shown a blob's manifest in this term. A put gives a blob a
   * name, so it must not succeed for a client that knows only the id.
   */
  private final Set<Uploader> uploaders = BoundedMap.newSet(CatalogItem.MAX_BLOBS);

  private record Uploader(Id client, BlobId blob) {
    static Uploader of(Put put) {
      return new Uploader(put.origin().id(), put.id());
    }
  }

  /** Loads the catalog; {@code onResigned} runs if it has blobs when the term ends. */
  CatalogLeader(
      LayerContext node,
      ServiceContext context,
      NodeStates nodes,
      Runnable promptSelf,
      Runnable onResigned) {
    this.context = context;
    this.onResigned = onResigned;
    world = node.world();
    table = new CatalogTable(context.items());
    supervisor = new CopySupervisor(node, context, table, nodes, promptSelf);
    reports = new ReportHandler(table, supervisor, nodes);
  }

  CatalogLeader start() {
    supervisor.start();
    if (!table.entries().isEmpty()) {
      supervisor.promptAll();
    }
    return this;
  }

  Result<Pending> begin(BlobMessage.BeginPut request) {
    Optional<Failure> failure = register(request);
    if (failure.isEmpty()) {
      supervisor.start();
      supervisor.placement(request.put().id()).putBegan(request.put());
      if (permissions(request.put().origin()).isRestricted()) {
        uploaders.add(Uploader.of(request.put()));
      }
    }
    return result(failure, PENDING);
  }

  /** The choice of holders is a change of its own, which a command's handler must not make. */
  @Override
  public void afterRequest(LeaderRequest<?> request) {
    if (request instanceof BlobMessage.BeginPut begin) {
      supervisor.review(begin.put().id());
      supervisor.promptHolders(begin.put().id());
    }
  }

  private Optional<Failure> register(BlobMessage.BeginPut request) {
    Put put = request.put();
    Manifest manifest;
    try {
      manifest = Manifest.decode(put.id(), request.manifest().array());
    } catch (IllegalArgumentException forged) {
      return Optional.of(CatalogClient.forged(put.id()));
    }
    if (table.get(put.id()).isPresent()) {
      return nameConflict(put);
    }
    reports.firstPutBegan(put.id());
    return nameConflict(put).or(() -> table.add(manifest, request.createdMillis(), PENDING));
  }

  private Optional<Failure> nameConflict(Put put) {
    return put.name()
        .filter(name -> put.expected().isPresent() && !table.resolve(name).equals(put.expected()))
        .map(name -> "the name " + Names.abbreviate(name) + " does not hold the expected id")
        .map(reason -> Failure.of(Failure.Kind.REFUSED, reason));
  }

  private BlobPermissions permissions(Peer origin) {
    return BlobPermissions.of(world, origin);
  }

  /** An honest client that has not begun its put in this term begins it again. */
  private boolean hasBegun(Put put) {
    return !permissions(put.origin()).isRestricted() || uploaders.contains(Uploader.of(put));
  }

  void awaitCopies(BlobMessage.AwaitCopies request, OpenRequest<Outcome> open) {
    Put put = request.put();
    if (table.get(put.id()).isEmpty() || !hasBegun(put)) {
      open.complete(notFound(put.id().hex()));
      return;
    }
    supervisor.placement(put.id()).putPolled(put);
    open.hold(put.id(), () -> reviewPut(put, open));
    open.expireAfter(OpenRequest.MAX_WAIT, () -> open.respond(NO));
    supervisor.review(put.id());
  }

  /** Responds to a put that has its copies, or cannot get them. */
  private void reviewPut(Put put, OpenRequest<Outcome> open) {
    Entry entry = table.entries().get(put.id());
    if (entry == null) {
      open.complete(notFound(put.id().hex()));
    } else if (supervisor.placement(put.id()).isStored(entry, put.copies())) {
      open.respond(YES);
    } else {
      supervisor
          .candidates(put.id())
          .flatMap(nearby -> supervisor.placement(put.id()).obstacle(entry, put.copies(), nearby))
          .ifPresent(
              failure -> {
                open.complete(Result.failed(failure));
                endPut(entry, Optional.of(failure));
              });
    }
  }

  Result<Publication> publish(BlobMessage.Publish request) {
    Put put = request.put();
    Entry entry = table.entries().get(put.id());
    if (entry == null || !hasBegun(put)) {
      return notFound(put.id().hex());
    }
    if (!supervisor.placement(put.id()).isStored(entry, put.copies())) {
      return Result.ok(PENDING);
    }
    Entry published = entry.withCopies(Math.max(entry.copies(), put.copies()));
    Optional<Failure> failure =
        nameConflict(put).or(() -> put.name().flatMap(name -> CatalogTable.nameLimit(entry, name)));
    if (failure.isPresent()) {
      endPut(entry, failure);
      return Result.failed(failure.get());
    }
    Entry named = put.name().map(name -> published.withName(name, true)).orElse(published);
    Found response = found(permissions(put.origin()).visible(named), false);
    failure =
        put.name().isPresent()
            ? table.moveName(put.name().get(), Optional.of(published), response)
            : table.update(published, response);
    endPut(entry, failure);
    return result(failure, response);
  }

  private void endPut(Entry entry, Optional<Failure> failure) {
    if (!context.isAwaited(entry.id())) {
      supervisor.placement(entry.id()).putEnded();
    }
    if (failure.isEmpty()) {
      reports.published(entry.id());
    } else if (!entry.isPublished()
        && isFinal(failure.get())
        && table.remove(entry.id()).isEmpty()) {
      supervisor.removed(entry);
    }
  }

  /** After any other failure the origin may retry, and the entry expires if it does not. */
  private static boolean isFinal(Failure failure) {
    return failure.kind() != Failure.Kind.UNAVAILABLE && failure.kind() != Failure.Kind.OVERLOADED;
  }

  Result<BlobMessage.Instructions> report(BlobMessage.Report report) {
    return Result.ok(reports.onReport(report));
  }

  Result<Found> lookup(BlobMessage.Lookup lookup) {
    BlobPermissions permissions = permissions(lookup.origin());
    Optional<Entry> known = table.find(lookup.blob());
    Optional<Failure> denial = permissions.denial(known);
    if (denial.isPresent() && BlobId.isValid(lookup.blob())) {
      return Result.failed(denial.get());
    }
    return known
        .filter(entry -> entry.isPublished() || lookup.includesUnpublished())
        .map(entry -> Result.ok(found(permissions.visible(entry), lookup.wantsManifest())))
        .orElseGet(() -> notFound(lookup.blob()));
  }

  private Found found(Entry entry, boolean wantsManifest) {
    Placement placement = supervisor.placement(entry.id());
    return new Found(
        entry,
        placement.believedCopies(entry),
        wantsManifest ? table.manifest(entry.id()) : Optional.empty(),
        placement.sources(entry));
  }

  Result<BlobMessage.Listing> list(BlobMessage.ListBlobs list) {
    List<Found> page = new ArrayList<>();
    int nameChars = 0;
    NavigableMap<BlobId, Entry> all = table.entries();
    for (Entry entry : list.after().map(id -> all.tailMap(id, false)).orElse(all).values()) {
      if (entry.isPublished()) {
        if (page.size() == list.limit() || nameChars > MAX_PAGE_NAME_CHARS) {
          return Result.ok(new BlobMessage.Listing(page, true));
        }
        int copies = supervisor.placement(entry.id()).believedCopies(entry);
        page.add(new Found(entry.withHolders(List.of()), copies, Optional.empty(), List.of()));
        nameChars += entry.names().stream().mapToInt(String::length).sum();
      }
    }
    return Result.ok(new BlobMessage.Listing(page, false));
  }

  Result<Outcome> moveName(BlobMessage.MoveName move) {
    Optional<Entry> target = move.target().flatMap(table::get).filter(Entry::isPublished);
    // A name grants access to its blob, so the sender must have that access already.
    Optional<Failure> denial =
        move.target().flatMap(id -> permissions(move.origin()).denial(target));
    if (denial.isPresent()) {
      return Result.failed(denial.get());
    }
    if (target.isEmpty() && move.target().isPresent()) {
      return notFound(move.target().get().hex());
    }
    return table.resolve(move.name()).equals(move.expected())
        ? result(table.moveName(move.name(), target, YES), YES)
        : Result.ok(NO);
  }

  Result<Outcome> delete(BlobMessage.Delete delete) {
    Optional<Entry> entry = table.find(delete.blob()).filter(Entry::isPublished);
    Optional<BlobId> id = entry.map(Entry::id).or(() -> reports.unlisted(delete.blob()));
    if (id.isEmpty()) {
      return Result.ok(NO);
    }
    Optional<Failure> failure = table.delete(id.get(), YES);
    if (failure.isEmpty()) {
      reports.deleted(id.get());
      entry.ifPresentOrElse(supervisor::removed, supervisor::promptAll);
    }
    return result(failure, YES);
  }

  private static <R> Result<R> result(Optional<Failure> failure, R response) {
    return failure.map(Result::<R>failed).orElseGet(() -> Result.ok(response));
  }

  private static <R> Result<R> notFound(String blob) {
    String what = BlobId.isValid(blob) ? "the id " + blob : "the name " + Names.abbreviate(blob);
    return Result.failed(Failure.Kind.NOT_FOUND, "no blob has " + what);
  }

  CatalogTable table() {
    return table;
  }

  CopySupervisor supervisor() {
    return supervisor;
  }

  @Override
  public long heapBytes() {
    return table.heapBytes();
  }

  /** Copies must be supervised without a pause. */
  @Override
  public boolean isUnloadable() {
    return false;
  }

  @Override
  public boolean isIdle() {
    return false;
  }

  @Override
  public void end() {
    if (!table.entries().isEmpty()) {
      onResigned.run();
    }
  }
}

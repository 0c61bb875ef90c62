package io.kringle.blobs.protocol;

import io.kringle.Names;
import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.BlobMessage;
import io.kringle.blobs.messages.BlobMessage.Found;
import io.kringle.blobs.messages.BlobMessage.Heartbeat;
import io.kringle.blobs.messages.BlobMessage.Lookup;
import io.kringle.blobs.messages.BlobMessage.MoveName;
import io.kringle.blobs.messages.BlobMessage.NameBlob;
import io.kringle.blobs.messages.BlobMessage.NameState;
import io.kringle.blobs.messages.BlobMessage.Outcome;
import io.kringle.blobs.messages.BlobMessage.Pending;
import io.kringle.blobs.messages.BlobMessage.Publication;
import io.kringle.blobs.messages.BlobMessage.Put;
import io.kringle.blobs.messages.BlobMessage.ReadName;
import io.kringle.blobs.messages.BlobMessage.RefreshName;
import io.kringle.blobs.messages.BlobMessage.Report;
import io.kringle.blobs.messages.CatalogItem;
import io.kringle.blobs.messages.CatalogItem.Entry;
import io.kringle.blobs.messages.CatalogItem.Name;
import io.kringle.blobs.messages.CatalogShards;
import io.kringle.blobs.messages.Manifest;
import io.kringle.common.BoundedMap;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.node.spi.LayerContext;
import io.kringle.replication.ItemPrefetcher;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.replication.service.OpenRequest;
import io.kringle.replication.service.ServiceContext;
import io.kringle.replication.service.ServiceState;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.Stream;

/** Serves the requests to one shard of the blob catalog during one term of its leader. */
final class CatalogLeader implements ServiceState {

  private static final Pending PENDING = new Pending();
  private static final Outcome YES = new Outcome(true);
  private static final Outcome NO = new Outcome(false);

  private final ServiceContext context;
  final CatalogTable table;
  final CopySupervisor supervisor;
  private final ReportHandler reports;
  private final NodeReports nodeReports;
  private final NameTable names;
  private final EntryNames entryNames;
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

  /** Loads the shard; {@code onResigned} runs if it has blobs when the term ends. */
  CatalogLeader(
      LayerContext node,
      ServiceContext context,
      NodeStates nodes,
      CatalogClient catalog,
      IntConsumer promptSelf,
      Runnable onResigned) {
    this.context = context;
    this.onResigned = onResigned;
    world = node.world();
    table = new CatalogTable(context.items(), context.tokens());
    nodeReports = new NodeReports(world, nodes);
    supervisor = new CopySupervisor(node, context, table, nodes, nodeReports, promptSelf);
    reports = new ReportHandler(table, supervisor, nodes, nodeReports, context.items());
    names = new NameTable(context, catalog);
    entryNames = new EntryNames(context, table, catalog);
  }

  CatalogLeader start() {
    supervisor.start();
    names.start();
    return this;
  }

  @Override
  public void sweep() {
    nodeReports.dropExpired();
  }

  Result<Pending> begin(BlobMessage.BeginPut request) {
    Optional<Failure> failure = register(request);
    if (failure.isEmpty()) {
      supervisor.placement(request.put().id()).putBegan(request.put());
      if (permissions(request.put().origin()).isRestricted()) {
        uploaders.add(Uploader.of(request.put()));
      }
    }
    return result(failure, PENDING);
  }

  /** Rejects what would store a blob or a name in the wrong shard. */
  @Override
  public Optional<Failure> check(LeaderRequest<?> request) {
    Stream<Integer> shards = Stream.empty();
    if (request instanceof BlobMessage.BeginPut begin) {
      shards = Stream.of(CatalogShards.of(begin.put().id()));
    } else if (request instanceof MoveName move) {
      shards = Stream.of(CatalogShards.of(move.name()));
    } else if (request instanceof Report report) {
      shards = report.copies().stream().map(copy -> CatalogShards.of(copy.id()));
    }
    return shards.allMatch(shard -> shard == shard())
        ? Optional.empty()
        : Optional.of(Failure.of(Failure.Kind.INVALID, "the request belongs to another shard"));
  }

  /** Makes the dry run of loading a shard, which reads no manifest. */
  static void prefetchState(ServiceContext context) {
    List.of(Entry.PREFIX, CatalogItem.Tombstone.PREFIX, Name.PREFIX)
        .forEach(context.items()::prefetchAll);
  }

  @Override
  public void prefetch(LeaderRequest<?> request, ItemPrefetcher items) {
    prefetchItems(request, items);
  }

  /** Entries are in memory, but manifests and names are not. */
  static void prefetchItems(LeaderRequest<?> request, ItemPrefetcher items) {
    if (request instanceof MoveName move) {
      items.item(Name.PREFIX + move.name());
    } else if (request instanceof ReadName read) {
      items.item(Name.PREFIX + read.name());
    } else if (request instanceof Lookup lookup) {
      if (!BlobId.isValid(lookup.blob())) {
        items.item(Name.PREFIX + lookup.blob());
      } else if (lookup.wantsManifest()) {
        items.item(CatalogItem.StoredManifest.key(new BlobId(lookup.blob())));
      }
    }
  }

  int shard() {
    return CatalogShards.ALL.at(context.id());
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
      table.unsettled().add(put.id());
      return Optional.empty();
    }
    return table.add(manifest, request.createdMillis(), PENDING);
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
    if (request.hasFailed()) {
      withdraw(put);
      open.respond(NO);
      return;
    }
    if (table.get(put.id()).isEmpty() || !hasBegun(put)) {
      open.complete(notFound(put.id().hex()));
      return;
    }
    supervisor.placement(put.id()).putPolled(put);
    open.hold(put.id(), () -> reviewPut(put, open));
    open.expireAfter(
        OpenRequest.MAX_WAIT,
        () -> {
          supervisor.promptHolders(put.id());
          open.respond(NO);
        });
    supervisor.review(put.id());
  }

  /** Frees the copies of a failed first put. Another put of the same content begins again. */
  private void withdraw(Put put) {
    Entry entry = table.entries().get(put.id());
    if (entry != null
        && !entry.isPublished()
        && hasBegun(put)
        && !context.isAwaited(put.id())
        && table.remove(put.id()).isEmpty()) {
      supervisor.removed(entry);
    }
  }

  private boolean isStored(Entry entry, Put put) {
    return supervisor
        .placement(put.id())
        .isStored(entry, put, () -> supervisor.candidates(put.id()));
  }

  /** Responds to a put that has its copies, or cannot get them. */
  private void reviewPut(Put put, OpenRequest<Outcome> open) {
    Entry entry = table.entries().get(put.id());
    if (entry == null) {
      open.complete(notFound(put.id().hex()));
    } else if (isStored(entry, put)) {
      open.respond(YES);
    } else {
      supervisor
          .candidates(put.id())
          .flatMap(nearby -> supervisor.placement(put.id()).obstacle(entry, put, nearby))
          .ifPresent(failure -> {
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
    if (!isStored(entry, put)) {
      return Result.ok(PENDING);
    }
    Entry published = entry.withCopies(Math.max(entry.copies(), put.copies()));
    Optional<Failure> failure = put.name().flatMap(name -> table.nameLimit(entry, name));
    if (failure.isPresent()) {
      endPut(entry, failure);
      return Result.failed(failure.get());
    }
    Found response = found(permissions(put.origin()).visible(published), false);
    failure = table.update(published, response);
    endPut(entry, failure);
    return result(failure, response);
  }

  private void endPut(Entry entry, Optional<Failure> failure) {
    if (!context.isAwaited(entry.id())) {
      supervisor.placement(entry.id()).putEnded();
    }
    if (failure.isPresent()
        && !entry.isPublished()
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

  /** Renews a node's report, and sets this shard's bits in the response. */
  void heartbeat(Heartbeat heartbeat, int bit, BitSet known, BitSet waiting) {
    Optional<NodeReport> report = nodeReports.renew(heartbeat);
    known.set(bit, report.isPresent());
    waiting.set(
        bit,
        report
            .map(each -> !each.isRenewable || !each.open.isEmpty())
            .orElseGet(() -> !table.heldBy(heartbeat.node().id()).isEmpty()));
  }

  void lookup(Lookup lookup, OpenRequest<Found> open) {
    BlobPermissions permissions = permissions(lookup.origin());
    Consumer<Result<Found>> respond =
        result ->
            open.complete(result.map(found -> found.withEntry(permissions.visible(found.entry()))));
    if (!BlobId.isValid(lookup.blob())) {
      names.lookup(lookup, respond);
      return;
    }
    Optional<Entry> known = table.get(new BlobId(lookup.blob()));
    Optional<Failure> denial = permissions.denial(known);
    respond.accept(
        denial.isPresent()
            ? Result.failed(denial.get())
            : known
                .filter(entry -> entry.isPublished() || lookup.includesUnpublished())
                .map(entry -> Result.ok(found(entry, lookup.wantsManifest())))
                .orElseGet(() -> notFound(lookup.blob())));
  }

  private Found found(Entry entry, boolean wantsManifest) {
    CopyPlacement placement = supervisor.placement(entry.id());
    return new Found(
        entry,
        placement.believedCopies(entry),
        wantsManifest ? table.manifest(entry.id()) : Optional.empty(),
        placement.sources(entry));
  }

  /** Describes the visible blobs whose ids follow {@code after}, without holders and sources. */
  List<Found> list(Optional<BlobId> after, int limit) {
    NavigableMap<BlobId, Entry> all = table.entries();
    List<Found> page = new ArrayList<>();
    for (Entry entry : after.map(id -> all.tailMap(id, false)).orElse(all).values()) {
      if (page.size() == limit) {
        break;
      }
      if (entry.isPublished()) {
        int copies = supervisor.placement(entry.id()).believedCopies(entry);
        page.add(new Found(entry.withHolders(List.of()), copies, Optional.empty(), List.of()));
      }
    }
    return page;
  }

  void whenCommitted(Runnable action) {
    context.items().whenCommitted(action);
  }

  /** A name grants access to its blob, so the sender must have that access, or the content. */
  void name(NameBlob request, OpenRequest<NameState> open) {
    permissions(request.origin())
        .denial(table.get(request.id()))
        .filter(any -> !uploaders.contains(new Uploader(request.origin().id(), request.id())))
        .ifPresentOrElse(
            denial -> open.complete(Result.failed(denial)), () -> entryNames.name(request, open));
  }

  void refreshName(RefreshName request, OpenRequest<Outcome> open) {
    entryNames.refresh(request, open);
  }

  Result<NameState> moveName(MoveName move) {
    return names.move(move);
  }

  Result<NameState> readName(ReadName read) {
    return names.read(read);
  }

  Result<Outcome> delete(BlobMessage.Delete delete) {
    BlobId id = delete.id();
    Optional<Entry> entry = table.get(id).filter(Entry::isPublished);
    if (entry.isEmpty() && !reports.isUnlisted(id)) {
      return Result.ok(NO);
    }
    if (entryNames.isBusy(id)) {
      return Result.failed(Failure.Kind.UNAVAILABLE, "a name of the blob is being moved");
    }
    if (entry.filter(found -> !found.names().isEmpty()).isPresent()) {
      return Result.failed(Failure.Kind.REFUSED, "the blob keeps getting new names");
    }
    Optional<Failure> failure = table.delete(id, YES);
    if (failure.isEmpty()) {
      entry.ifPresentOrElse(supervisor::removed, () -> supervisor.promptAllWithCopy(id));
    }
    return result(failure, YES);
  }

  private static <R> Result<R> result(Optional<Failure> failure, R response) {
    return failure.map(Result::<R>failed).orElseGet(() -> Result.ok(response));
  }

  static <R> Result<R> notFound(String blob) {
    String what = BlobId.isValid(blob) ? "the id " + blob : "the name " + Names.abbreviate(blob);
    return Result.failed(Failure.Kind.NOT_FOUND, "no blob has " + what);
  }

  @Override
  public long heapBytes() {
    return table.heapBytes() + nodeReports.heapBytes();
  }

  /** Copies must be supervised without a pause. */
  @Override
  public boolean isUnloadable() {
    return false;
  }

  @Override
  public boolean isIdle() {
    return table.isEmpty() && nodeReports.isEmpty() && names.isIdle();
  }

  @Override
  public void end() {
    if (!table.entries().isEmpty()) {
      onResigned.run();
    }
  }
}

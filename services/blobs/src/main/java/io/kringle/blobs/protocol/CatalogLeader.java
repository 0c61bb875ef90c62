package io.kringle.blobs.protocol;

import io.kringle.Names;
import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.BlobMessage;
import io.kringle.blobs.messages.BlobMessage.Put;
import io.kringle.blobs.messages.CatalogItem.Entry;
import io.kringle.blobs.messages.Manifest;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.node.spi.LayerContext;
import io.kringle.replication.LeaderTerm;
import io.kringle.replication.service.CollectionContext;
import io.kringle.replication.service.CollectionView;
import io.kringle.replication.service.LedCollections;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Serves the requests to the blob catalog during one term of its leader. Each response waits until
 * the state on which it is based is committed.
 */
final class CatalogLeader implements LedCollections.Led {
  /** Keeps a page within one message, at three bytes per character. */
  private static final int MAX_PAGE_NAME_CHARS = 200_000;

  private final LayerContext node;
  private final LeaderTerm term;
  private final CatalogTable table;
  private final CopySupervisor supervisor;
  private final ReportHandler reports;

  /**
   * The polls of puts that have no response yet, each for at most {@link CollectionContext#HOLD}.
   */
  private final Map<BlobId, List<Poll>> polls = new HashMap<>();

  private record Poll(Put put, Consumer<Message> respond) {}

  CatalogLeader(
      LayerContext node,
      CatalogTable table,
      LeaderTerm term,
      NodeStates nodes,
      Runnable promptSelf) {
    this.node = node;
    this.table = table;
    this.term = term;
    supervisor = new CopySupervisor(node, table, nodes, this::reviewPuts, promptSelf);
    reports = new ReportHandler(table, supervisor, nodes);
  }

  CatalogLeader start() {
    supervisor.start();
    if (!table.entries().isEmpty()) {
      supervisor.promptAll();
    }
    return this;
  }

  void onRequest(Message request, Consumer<Message> answer) {
    Consumer<Message> respond = response -> table.whenCommitted(() -> answer.accept(response));
    if (request instanceof Put put) {
      put(put, respond);
    } else if (request instanceof BlobMessage.Report report) {
      respond.accept(reports.onReport(report));
    } else if (request instanceof BlobMessage.Lookup lookup) {
      respond.accept(lookup(lookup));
    } else if (request instanceof BlobMessage.ListBlobs list) {
      respond.accept(list(list));
    } else if (request instanceof BlobMessage.MoveName move) {
      respond.accept(moveName(move));
    } else if (request instanceof BlobMessage.Delete delete) {
      respond.accept(delete(delete));
    } else {
      throw new IllegalArgumentException("not among the request types: " + request.getClass());
    }
  }

  private void put(Put put, Consumer<Message> respond) {
    Optional<Failure> failure = put.manifest().flatMap(encoded -> register(put, encoded));
    if (failure.isPresent() || table.get(put.id()).isEmpty()) {
      respond.accept(
          failure.<Message>map(CatalogLeader::rejected).orElse(notFound(put.id().hex())));
      return;
    }
    supervisor.start();
    supervisor.placement(put.id()).putPolled(put);
    if (put.manifest().isPresent()) {
      // Only a later poll publishes, so a delayed duplicate cannot bring back a deleted blob.
      respond.accept(new BlobMessage.Pending());
      supervisor.review(put.id());
      supervisor.promptHolders(put.id());
    } else {
      Poll poll = new Poll(put, respond);
      polls.computeIfAbsent(put.id(), id -> new ArrayList<>()).add(poll);
      node.world().after(CollectionContext.HOLD, () -> finish(poll, new BlobMessage.Pending()));
      supervisor.review(put.id());
    }
  }

  private Optional<Failure> register(Put put, Bytes encoded) {
    Manifest manifest;
    try {
      manifest = Manifest.decode(put.id(), encoded.array());
    } catch (IllegalArgumentException forged) {
      return Optional.of(CatalogClient.forged(put.id()));
    }
    if (table.get(put.id()).isPresent()) {
      return nameConflict(put);
    }
    reports.firstPutBegan(put.id());
    return nameConflict(put).or(() -> table.add(manifest, put.createdMillis()));
  }

  private Optional<Failure> nameConflict(Put put) {
    return put.name()
        .filter(name -> put.expected().isPresent() && !table.resolve(name).equals(put.expected()))
        .filter(name -> !table.isApplied(put.requestId()))
        .map(name -> "the name " + Names.abbreviate(name) + " does not hold the expected id")
        .map(reason -> Failure.of(Failure.Kind.REFUSED, reason));
  }

  /** Completes the puts of a blob that have succeeded or cannot succeed. */
  private void reviewPuts(BlobId id) {
    for (Poll poll : List.copyOf(polls.getOrDefault(id, List.of()))) {
      Optional<Entry> entry = table.get(id);
      if (entry.isEmpty()) {
        finish(poll, notFound(id.hex()));
      } else {
        supervisor.candidates(id).ifPresent(nodes -> reviewPut(poll, entry.get(), nodes));
      }
    }
  }

  private void reviewPut(Poll poll, Entry entry, PlacementCandidates candidates) {
    Put put = poll.put();
    Placement placement = supervisor.placement(put.id());
    boolean isStored = placement.isStored(entry, put.copies());
    Optional<Failure> failure =
        isStored
            ? nameConflict(put).or(() -> publish(put, entry))
            : placement.obstacle(entry, put.copies(), candidates);
    if (failure.isPresent()) {
      finish(poll, rejected(failure.get()));
      // The origin retries after a transient failure, and the entry expires if it gives up.
      if (!entry.isPublished()
          && !rejected(failure.get()).isTransient()
          && table.remove(put.id()).isEmpty()) {
        supervisor.removed(entry);
      }
    } else if (isStored) {
      reports.published(put.id());
      finish(poll, lookup(new BlobMessage.Lookup(put.id().hex(), false, false)));
    }
    if ((isStored || failure.isPresent()) && !polls.containsKey(put.id())) {
      placement.putEnded();
    }
  }

  private Optional<Failure> publish(Put put, Entry entry) {
    Entry published = entry.withCopies(Math.max(entry.copies(), put.copies()));
    return put.name().isPresent() && !table.isApplied(put.requestId())
        ? table.moveName(put.requestId(), put.name().get(), Optional.of(published))
        : table.update(published);
  }

  private void finish(Poll poll, Message response) {
    List<Poll> waiting = polls.get(poll.put().id());
    if (waiting != null && waiting.remove(poll)) {
      if (waiting.isEmpty()) {
        polls.remove(poll.put().id());
      }
      poll.respond().accept(response);
    }
  }

  private Message lookup(BlobMessage.Lookup lookup) {
    return table
        .find(lookup.blob())
        .filter(entry -> entry.isPublished() || lookup.includesUnpublished())
        .<Message>map(
            entry ->
                new BlobMessage.Found(
                    entry,
                    supervisor.placement(entry.id()).believedCopies(entry),
                    lookup.wantsManifest() ? table.manifest(entry.id()) : Optional.empty(),
                    supervisor.placement(entry.id()).sources(entry)))
        .orElseGet(() -> notFound(lookup.blob()));
  }

  private Message list(BlobMessage.ListBlobs list) {
    List<BlobMessage.Found> page = new ArrayList<>();
    int nameChars = 0;
    NavigableMap<BlobId, Entry> all = table.entries();
    for (Entry entry : list.after().map(id -> all.tailMap(id, false)).orElse(all).values()) {
      if (entry.isPublished()) {
        if (page.size() == list.limit() || nameChars > MAX_PAGE_NAME_CHARS) {
          return new BlobMessage.Listing(page, true);
        }
        int copies = supervisor.placement(entry.id()).believedCopies(entry);
        page.add(
            new BlobMessage.Found(
                entry.withHolders(List.of()), copies, Optional.empty(), List.of()));
        nameChars += entry.names().stream().mapToInt(String::length).sum();
      }
    }
    return new BlobMessage.Listing(page, false);
  }

  private Message moveName(BlobMessage.MoveName move) {
    if (table.isApplied(move.requestId())) {
      return new BlobMessage.Outcome(true);
    }
    Optional<Entry> target = move.target().flatMap(table::get).filter(Entry::isPublished);
    if (target.isEmpty() && move.target().isPresent()) {
      return notFound(move.target().get().hex());
    }
    return table.resolve(move.name()).equals(move.expected())
        ? outcome(table.moveName(move.requestId(), move.name(), target))
        : new BlobMessage.Outcome(false);
  }

  private Message delete(BlobMessage.Delete delete) {
    boolean isDuplicate = table.isApplied(delete.requestId());
    Optional<Entry> entry = table.find(delete.blob()).filter(Entry::isPublished);
    Optional<BlobId> id = entry.map(Entry::id).or(() -> reports.unlisted(delete.blob()));
    if (isDuplicate || id.isEmpty()) {
      return new BlobMessage.Outcome(isDuplicate);
    }
    Optional<Failure> failure = table.delete(delete.requestId(), id.get());
    if (failure.isEmpty()) {
      reports.deleted(id.get());
      entry.ifPresentOrElse(supervisor::removed, supervisor::promptAll);
    }
    return outcome(failure);
  }

  private static Message outcome(Optional<Failure> failure) {
    return failure.<Message>map(CatalogLeader::rejected).orElse(new BlobMessage.Outcome(true));
  }

  private static BlobMessage.Rejected rejected(Failure failure) {
    return new BlobMessage.Rejected(failure.kind(), failure.message());
  }

  private static Message notFound(String blob) {
    String what = BlobId.isValid(blob) ? "the id " + blob : "the name " + Names.abbreviate(blob);
    return new BlobMessage.Rejected(Failure.Kind.NOT_FOUND, "no blob has " + what);
  }

  CatalogTable table() {
    return table;
  }

  CopySupervisor supervisor() {
    return supervisor;
  }

  @Override
  public CollectionView view() {
    return table.view;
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
  public Id collection() {
    return CatalogTable.COLLECTION;
  }

  @Override
  public LeaderTerm term() {
    return term;
  }

  @Override
  public boolean isIdle() {
    return false;
  }

  @Override
  public boolean hasDeadline() {
    return false;
  }

  @Override
  public void end() {
    supervisor.end();
  }
}

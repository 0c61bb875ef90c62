package io.kringle.blobs.protocol;

import io.kringle.BlobDelivery;
import io.kringle.BlobStatus;
import io.kringle.RingMember;
import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.BlobMessage;
import io.kringle.blobs.messages.CatalogItem;
import io.kringle.common.BoundedMap;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.node.spi.LayerContext;
import io.kringle.node.spi.MemberSettings;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.routing.AskOptions;
import io.kringle.routing.Responder;
import java.time.Duration;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Makes other nodes download a blob, asks them which pieces they have, and serves both requests.
 */
public final class RemoteCopies {
  /** The maximum delay of a node's response while it is downloading. */
  private static final Duration HOLD = Duration.ofSeconds(2);

  private static final AskOptions DOWNLOAD_TIMEOUT =
      new AskOptions(Duration.ofSeconds(15), HOLD.multipliedBy(2));
  private static final AskOptions INSPECT_TIMEOUT = AskOptions.within(Duration.ofSeconds(2));
  private static final int MAX_DOWNLOADS = 1_024;

  private final LayerContext node;
  private final CatalogClient catalog;
  private final TrackerService tracker;

  /** The latest downloads that other nodes have asked for, by request id. */
  private final Map<Long, Download> downloads = BoundedMap.lru(MAX_DOWNLOADS);

  /** The result is kept, since it may arrive between two polls. */
  private static final class Download {
    Optional<Result<Boolean>> result = Optional.empty();
    Optional<Responder> poll = Optional.empty();

    void respond() {
      if (poll.isPresent() && result.isPresent()) {
        if (result.get() instanceof Result.Failed<Boolean> failed) {
          poll.get().fail(failed.failure());
        } else {
          poll.get().reply(new BlobMessage.Outcome(true));
        }
      }
    }
  }

  RemoteCopies(LayerContext node, CatalogClient catalog, TrackerService tracker) {
    this.node = node;
    this.catalog = catalog;
    this.tracker = tracker;
  }

  void listen(LocalStore store) {
    node.routing()
        .onDeliver(
            BlobMessage.Download.class,
            (delivery, request, responder) -> {
              if (delivery.key().equals(node.ring().self().id())) {
                onDownload(store, request, responder);
              } else {
                responder.fail(Failure.of(Failure.Kind.UNAVAILABLE, "the node is not in the ring"));
              }
            });
    node.routing()
        .onDeliver(
            BlobMessage.Inspect.class,
            (delivery, request, responder) ->
                store.find(request.id(), found -> responder.reply(describe(found))));
  }

  private void onDownload(LocalStore store, BlobMessage.Download request, Responder responder) {
    boolean isNew = !downloads.containsKey(request.requestId());
    Download download = downloads.computeIfAbsent(request.requestId(), id -> new Download());
    download.poll = Optional.of(responder);
    download.respond();
    node.world().after(HOLD, () -> responder.reply(new BlobMessage.Pending()));
    if (isNew) {
      Consumer<Result<Boolean>> done =
          result -> {
            download.result = Optional.of(result);
            download.respond();
          };
      catalog.manifest(
          request.id(),
          result -> result.proceed(done, manifest -> store.fetch(manifest, false, done)));
    }
  }

  private Message describe(Result<Optional<LocalCopy>> found) {
    if (found instanceof Result.Ok<Optional<LocalCopy>> ok && ok.value().isPresent()) {
      LocalCopy copy = ok.value().get();
      Optional<String> name = node.settings().get(MemberSettings.class).name();
      return new BlobMessage.Inspection(
          name.orElse(MemberSettings.defaultName(node.ring().self().id())),
          copy.isDurable(),
          copy.isPinned(),
          Bytes.of(copy.pieces().toByteArray()));
    }
    return new BlobMessage.Outcome(false);
  }

  /** Makes the given nodes download a blob, and returns their results in the same order. */
  public void distribute(
      BlobId id, List<RingMember> members, Consumer<Result<List<BlobDelivery>>> done) {
    BlobMessage.Download request = new BlobMessage.Download(node.world().random().nextLong(), id);
    long start = node.world().now();
    RemoteCopies.<RingMember, BlobDelivery>gather(
        members,
        (member, delivered) -> poll(member, request, start, delivered),
        deliveries -> done.accept(Result.ok(deliveries)));
  }

  private void poll(
      RingMember member, BlobMessage.Download request, long start, Consumer<BlobDelivery> done) {
    node.routing()
        .ask(
            Id.ofHex(member.id()),
            request,
            DOWNLOAD_TIMEOUT,
            result -> {
              if (result.equals(Result.ok(new BlobMessage.Pending()))) {
                poll(member, request, start, done);
                return;
              }
              Optional<String> failure =
                  result.fold(outcome -> Optional.empty(), cause -> Optional.of(cause.toString()));
              Duration elapsed = Duration.ofNanos(node.world().now() - start);
              done.accept(new BlobDelivery(member, elapsed, failure));
            });
  }

  /**
   * Describes the copies of a blob. Other clients, and nodes that have none or do not respond, are
   * left out.
   */
  public void stat(String blob, Consumer<Result<BlobStatus>> done) {
    catalog.lookup(blob, result -> result.proceed(done, found -> stat(found, done)));
  }

  private void stat(BlobMessage.Found found, Consumer<Result<BlobStatus>> done) {
    CatalogItem.Entry entry = found.entry();
    tracker.ask(
        entry.id(),
        new BlobMessage.ListPeers(entry.id()),
        tracked -> {
          Map<Id, Peer> peers = new LinkedHashMap<>();
          entry.holders().forEach(holder -> peers.put(holder.node().id(), holder.node()));
          Peer self = node.ring().self();
          Stream.of(List.of(self), found.sources(), tracked)
              .flatMap(List::stream)
              .filter(peer -> !peer.isClient() || peer.equals(self))
              .forEach(peer -> peers.putIfAbsent(peer.id(), peer));
          RemoteCopies.<Peer, List<BlobStatus.Copy>>gather(
              List.copyOf(peers.values()),
              (peer, inspected) -> inspect(peer, entry.id(), inspected),
              copies -> {
                List<BlobStatus.Copy> all = copies.stream().flatMap(List::stream).toList();
                done.accept(Result.ok(new BlobStatus(found.toInfo(), all)));
              });
        });
  }

  private void inspect(Peer peer, BlobId id, Consumer<List<BlobStatus.Copy>> done) {
    node.routing()
        .ask(
            peer,
            new BlobMessage.Inspect(id),
            INSPECT_TIMEOUT,
            result ->
                done.accept(
                    result instanceof Result.Ok<Message> ok
                            && ok.value() instanceof BlobMessage.Inspection copy
                        ? List.of(toCopy(peer, copy))
                        : List.of()));
  }

  private static BlobStatus.Copy toCopy(Peer peer, BlobMessage.Inspection copy) {
    String name =
        MemberSettings.isWord(copy.nodeName())
            ? copy.nodeName()
            : MemberSettings.defaultName(peer.id());
    BitSet pieces = BitSet.valueOf(copy.pieces().array());
    return new BlobStatus.Copy(
        peer.id().toString(), name, copy.isDurable(), copy.isPinned(), pieces);
  }

  /** Runs an operation for all inputs concurrently, and collects the results in input order. */
  private static <T, R> void gather(
      List<T> inputs, BiConsumer<T, Consumer<R>> operation, Consumer<List<R>> done) {
    Map<Integer, R> results = new TreeMap<>();
    if (inputs.isEmpty()) {
      done.accept(List.of());
    }
    for (int i = 0; i < inputs.size(); i++) {
      int index = i;
      operation.accept(
          inputs.get(index),
          result -> {
            results.put(index, result);
            if (results.size() == inputs.size()) {
              done.accept(List.copyOf(results.values()));
            }
          });
    }
  }
}

package io.kringle.blobs.protocol;

import io.kringle.BlobDelivery;
import io.kringle.BlobStatus;
import io.kringle.RingMember;
import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.BlobMessage;
import io.kringle.blobs.messages.CatalogItem;
import io.kringle.common.Async;
import io.kringle.common.BoundedMap;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.access.Role;
import io.kringle.node.spi.LayerContext;
import io.kringle.node.spi.MemberSettings;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.routing.AskOptions;
import io.kringle.routing.Responder;
import io.kringle.routing.Routing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Asks other nodes to download or keep a blob, or which pieces they have, and serves the same
 * requests from them.
 */
public final class RemoteCopies {
  /** The maximum delay of a node's response while it is downloading. */
  private static final Duration HOLD = Duration.ofSeconds(2);

  private static final AskOptions DOWNLOAD_TIMEOUT =
      new AskOptions(Duration.ofSeconds(15), HOLD.multipliedBy(2));
  private static final AskOptions INSPECT_TIMEOUT = AskOptions.within(Duration.ofSeconds(2));
  private static final AskOptions ESTABLISH_TIMEOUT = AskOptions.within(Duration.ofSeconds(15));
  private static final int MAX_DOWNLOADS = 1_024;

  private final LayerContext node;
  private final Routing routing;
  private final CatalogClient catalog;
  private final TrackerService tracker;

  /** The latest downloads that other nodes have asked for, by request id. */
  private final Map<Long, Download> downloads = BoundedMap.lru(MAX_DOWNLOADS);

  /** The result is kept, since it may arrive between two polls. */
  private static final class Download {
    Optional<Result<BlobMessage.Outcome>> result = Optional.empty();
    Optional<Responder> poll = Optional.empty();

    void respond() {
      poll.ifPresent(responder -> result.ifPresent(responder::complete));
    }
  }

  RemoteCopies(LayerContext node, CatalogClient catalog, TrackerService tracker) {
    this.node = node;
    routing = node.routing();
    this.catalog = catalog;
    this.tracker = tracker;
  }

  void listen(LocalStore store) {
    routing.onDeliver(
        BlobMessage.Download.class,
        (delivery, request, responder) -> {
          if (delivery.key().equals(node.ring().self().id())) {
            ifPermitted(
                delivery.origin(),
                Role.WRITE,
                request.id(),
                responder,
                () -> onDownload(store, request, responder));
          } else {
            responder.fail(Failure.Kind.UNAVAILABLE, "the node is not in the ring");
          }
        });
    routing.onDeliver(
        BlobMessage.Inspect.class,
        (delivery, request, responder) ->
            ifPermitted(
                delivery.origin(),
                Role.READ,
                request.id(),
                responder,
                () -> store.find(request.id(), found -> responder.reply(describe(found)))));
    routing.onDeliver(
        BlobMessage.Establish.class,
        (delivery, request, responder) ->
            checkVisible(delivery.origin(), request.id())
                .then(checked -> store.establish(request.id()))
                .map(isComplete -> isComplete && delivery.key().equals(node.ring().self().id()))
                .map(BlobMessage.Outcome::new)
                .start(responder::complete));
  }

  /** Otherwise a client could keep the copies of failed puts, for which no token is charged. */
  private Async<Boolean> checkVisible(Peer origin, BlobId id) {
    return origin.isClient() ? catalog.lookup(id.hex()).map(found -> true) : Async.of(true);
  }

  /** Tells the holders that a blob is visible, and returns whether most copies are established. */
  Async<Boolean> establish(BlobMessage.Found found) {
    List<CatalogItem.Holder> holders = found.entry().holders();
    int majority = found.copies() / 2 + 1;
    Message request = new BlobMessage.Establish(found.entry().id());
    return done -> {
      List<Boolean> responses = new ArrayList<>();
      for (CatalogItem.Holder holder : holders) {
        routing.ask(
            holder.node(),
            request,
            ESTABLISH_TIMEOUT,
            result -> {
              if (Collections.frequency(responses, true) < majority) {
                responses.add(result.equals(Result.ok(new BlobMessage.Outcome(true))));
                boolean hasMajority = Collections.frequency(responses, true) == majority;
                if (hasMajority || responses.size() == holders.size()) {
                  done.accept(Result.ok(hasMajority));
                }
              }
            });
      }
    };
  }

  private void ifPermitted(Peer origin, Role role, BlobId id, Responder responder, Runnable serve) {
    if (origin.isClient() && !origin.equals(node.ring().self())) {
      BlobPermissions.of(node.world(), origin)
          .require(role, id, catalog)
          .start(result -> result.<Message>proceed(responder::complete, permitted -> serve.run()));
    } else {
      serve.run();
    }
  }

  private void onDownload(LocalStore store, BlobMessage.Download request, Responder responder) {
    boolean isNew = !downloads.containsKey(request.requestId());
    Download download = downloads.computeIfAbsent(request.requestId(), id -> new Download());
    download.poll = Optional.of(responder);
    download.respond();
    node.world().after(HOLD, () -> responder.reply(new BlobMessage.Pending()));
    if (isNew) {
      catalog
          .manifest(request.id())
          .then(manifest -> store.fetch(manifest, false))
          .map(fetched -> new BlobMessage.Outcome(true))
          .start(result -> {
            download.result = Optional.of(result);
            download.respond();
          });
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
  public Async<List<BlobDelivery>> distribute(BlobId id, List<RingMember> members) {
    BlobMessage.Download request = new BlobMessage.Download(node.world().random().nextLong(), id);
    long start = node.world().now();
    return Async.all(members, members.size(), member -> poll(member, request, start));
  }

  private Async<BlobDelivery> poll(RingMember member, BlobMessage.Download request, long start) {
    Async<Result<Message>> ask =
        done ->
            routing.ask(
                Id.ofHex(member.id()),
                request,
                DOWNLOAD_TIMEOUT,
                result -> done.accept(Result.ok(result)));
    return ask.then(result -> {
      if (result.equals(Result.ok(new BlobMessage.Pending()))) {
        return poll(member, request, start);
      }
      Optional<String> failure =
          result.fold(outcome -> Optional.empty(), cause -> Optional.of(cause.toString()));
      Duration elapsed = Duration.ofNanos(node.world().now() - start);
      return Async.of(new BlobDelivery(member, elapsed, failure));
    });
  }

  /**
   * Describes the copies of a blob. Other clients, and nodes that have none or do not respond, are
   * left out.
   */
  public Async<BlobStatus> stat(String blob) {
    return catalog.lookup(blob).then(this::stat);
  }

  private Async<BlobStatus> stat(BlobMessage.Found found) {
    BlobId id = found.entry().id();
    return tracker
        .ask(id, new BlobMessage.ListPeers(id))
        .map(tracked -> possibleHolders(found, tracked))
        .then(peers -> Async.all(peers, peers.size(), peer -> inspect(peer, id)))
        .map(copies -> copies.stream().flatMap(Optional::stream).toList())
        .map(copies -> new BlobStatus(found.toInfo(), copies));
  }

  private List<Peer> possibleHolders(BlobMessage.Found found, List<Peer> tracked) {
    Map<Id, Peer> peers = new LinkedHashMap<>();
    found.entry().holders().forEach(holder -> peers.put(holder.node().id(), holder.node()));
    Peer self = node.ring().self();
    Stream.of(List.of(self), found.sources(), tracked)
        .flatMap(List::stream)
        .filter(peer -> !peer.isClient() || peer.equals(self))
        .forEach(peer -> peers.putIfAbsent(peer.id(), peer));
    return List.copyOf(peers.values());
  }

  private Async<Optional<BlobStatus.Copy>> inspect(Peer peer, BlobId id) {
    Message request = new BlobMessage.Inspect(id);
    return done ->
        routing.ask(
            peer,
            request,
            INSPECT_TIMEOUT,
            result ->
                done.accept(
                    result.denial().isPresent()
                        ? Result.failed(result.denial().get())
                        : Result.ok(toCopy(peer, result))));
  }

  private static Optional<BlobStatus.Copy> toCopy(Peer peer, Result<Message> response) {
    if (!(response instanceof Result.Ok<Message> ok
        && ok.value() instanceof BlobMessage.Inspection copy)) {
      return Optional.empty();
    }
    String name =
        MemberSettings.isWord(copy.nodeName())
            ? copy.nodeName()
            : MemberSettings.defaultName(peer.id());
    BitSet pieces = BitSet.valueOf(copy.pieces().array());
    return Optional.of(
        new BlobStatus.Copy(peer.id().toString(), name, copy.isDurable(), copy.isPinned(), pieces));
  }
}

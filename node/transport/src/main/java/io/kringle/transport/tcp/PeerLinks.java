package io.kringle.transport.tcp;

import io.kringle.codec.LivenessProbe;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.IdMaps;
import io.kringle.ring.Links;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.transport.identity.PeerAuthenticator.Mode;
import io.netty.channel.Channel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Manages the link to each peer: queues its messages, and dials when they need a connection.
 * Confined to the event loop.
 *
 * <p>Bounds: a link exists while it has a connection or a dial.
 */
final class PeerLinks {
  private final TransportContext context;
  private final Map<Id, PeerLink> links = new LinkedHashMap<>();

  /** The links whose peers are members. */
  private final NavigableMap<Id, PeerLink> members = new TreeMap<>();

  private final PendingDials contacts;
  final Tunnels tunnels;
  final Connections connections;
  final RevocationGossip revocations;
  private ConnectionListener.@Nullable PathFinder paths;
  private final List<PeerLink> dirty = new ArrayList<>();
  private boolean closed;

  PeerLinks(TransportContext context, Sockets sockets) {
    this.context = context;
    this.revocations =
        new RevocationGossip(
            context.authenticator(),
            message -> List.copyOf(links.values()).forEach(link -> sendOwn(link.peer(), message)));
    this.tunnels = new Tunnels(context, sockets, this::retire);
    this.connections = new Connections(context, sockets, this);
    this.contacts = new PendingDials(context, to -> connections.dial(to, Optional.empty(), false));
  }

  void traverse(ConnectionListener.PathFinder finder) {
    paths = finder;
  }

  Optional<PeerLink> link(Id peer) {
    return Optional.ofNullable(links.get(peer));
  }

  /** Returns the open connection that carries the messages for a peer. */
  Optional<Connection> current(Id peer) {
    return link(peer).map(PeerLink::current).filter(Connection::isOpen);
  }

  List<Connection> current() {
    return links.keySet().stream().flatMap(peer -> current(peer).stream()).toList();
  }

  /** Queues a frame; returns false if the queue is full. */
  boolean send(Peer to, byte[] message, int length, boolean isSecure) {
    PeerLink link = linkTo(to);
    if (link.peer().isClient() && to.endpoint().isDialable()) {
      connections.duplicates.suspect(to);
    }
    if (!link.hasCapacity(length, connections.quota.isUnpinned(to.id()))) {
      if (link.isUnconnected() && link.hasNothingToSend()) {
        remove(link);
      }
      return false;
    }
    if (link.add(message, length, isSecure)) {
      flushLater(link);
    }
    if (link.isUnconnected() || link.needsUpgrade()) {
      dial(link);
    }
    return true;
  }

  private PeerLink linkTo(Peer peer) {
    PeerLink link = links.get(peer.id());
    if (link == null) {
      link = new PeerLink(peer, context.budget(), context.config().limits().maxQueuedBytes());
      links.put(peer.id(), link);
      index(link);
    }
    return link;
  }

  private void index(PeerLink link) {
    if (link.peer().isClient()) {
      members.remove(link.peer().id());
    } else {
      members.put(link.peer().id(), link);
    }
  }

  private void remove(PeerLink link) {
    links.remove(link.peer().id(), link);
    members.remove(link.peer().id(), link);
  }

  /** Implements {@link Links#mayConnect}. */
  boolean mayConnect(Id member) {
    return connections.quota.policy.mayDial(member, members.size(), System.nanoTime());
  }

  /** Implements {@link Links#connect}. */
  void connect(Peer member) {
    if (!closed) {
      connections.quota.policy.dialled(System.nanoTime());
      PeerLink link = linkTo(member);
      link.makeOptional();
      if (link.isUnconnected()) {
        dial(link);
      }
    }
  }

  /** Implements {@link Links#around}. */
  List<Peer> around(Id key, Predicate<Peer> usable) {
    return IdMaps.around(members, key, link -> link.isOpen() && usable.test(link.peer())).stream()
        .map(PeerLink::peer)
        .toList();
  }

  /** Returns the number of members with a connection in any state. */
  int memberCount() {
    return members.size();
  }

  /** Gracefully closes the connections with members that exceed the limit. */
  private void trim() {
    if (connections.quota.policy.isExceeded(members.size())) {
      for (Peer surplus : connections.quota.surplus()) {
        PeerLink link = members.get(surplus.id());
        if (link != null) {
          link.flush();
          link.retireCurrent();
        }
      }
    }
  }

  /** Queues a frame for the node at an endpoint; returns false if the queue is full. */
  boolean contact(Endpoint to, byte[] message, int length) {
    Optional<PeerLink> known = links.values().stream().filter(link -> link.isAt(to)).findFirst();
    return known.isPresent()
        ? send(known.get().peer(), message, length, false)
        : contacts.send(to, message, length);
  }

  /** Batches all frames of one turn of the event loop into one write per peer. */
  private void flushLater(PeerLink link) {
    if (dirty.isEmpty()) {
      context.loop().execute(this::flushDirty);
    }
    dirty.add(link);
  }

  private void flushDirty() {
    dirty.forEach(PeerLink::flush);
    dirty.clear();
  }

  /** Sends a message of the transport itself. */
  void sendOwn(Peer peer, Message message) {
    int length = context.codec().encodeToBuffer(message);
    send(peer, context.codec().buffer(), length, false);
  }

  private void dial(PeerLink link) {
    Peer peer = link.peer();
    if (paths == null || peer.endpoint().isDialable()) {
      Connection dial =
          connections.dial(peer.endpoint(), Optional.of(peer.id()), link.needsEncryption());
      if (link.isOptional()) {
        dial.handshake.makeOptional();
      }
      link.setDialling(dial);
    } else {
      int search = link.beginSearch();
      paths.search(
          peer,
          reason -> {
            if (link.isSearching(search)) {
              dialFailed(link, reason);
            }
          });
    }
  }

  void accept(Channel channel) {
    Connection connection = connections.accept(channel);
    if (paths != null) {
      paths.accepted(channel, connection);
    }
    tunnels.accepted(channel, () -> connections.release(connection));
  }

  /** Whether a connection is the current one of its link, and nothing is queued for it. */
  boolean isIdle(Connection connection) {
    return linkOf(connection).filter(PeerLink::isIdle).isPresent();
  }

  /** Closes a connection gracefully. */
  void retire(Connection connection) {
    linkOf(connection).ifPresentOrElse(PeerLink::retireCurrent, connection::retire);
  }

  private Optional<PeerLink> linkOf(Connection current) {
    return link(current.peer().id()).filter(link -> link.current() == current);
  }

  /**
   * Gracefully closes each connection whose handshake named no ring or another ring. The next
   * message dials again, and that handshake compares the rings.
   */
  void enteredRing() {
    current().stream()
        .filter(open -> !open.isOfOwnRing() || open.hidesRing())
        .forEach(this::retire);
  }

  void opened(Connection connection) {
    Peer peer = connection.peer();
    PeerLink link = linkTo(peer);
    if (link.dialling() == connection) {
      link.setDialling(null);
    }
    tunnels.opened(connection);
    link.settle(connection).ifPresent(this::report);
    index(link);
    if (paths != null && link.current() == connection) {
      paths.opened(connection);
    }
    contacts.answered(connection).ifPresent(link::takeAll);
    if (context.authenticator().mode() == Mode.REQUIRE) {
      sendOwn(peer, revocations.known());
    }
    link.flush();
    if (link.needsUpgrade()) {
      dial(link);
    }
    trim();
  }

  /** Sends the queued frames while the peer still reads, then this side's GoAway. */
  void goAwayReceived(Connection connection) {
    linkOf(connection).ifPresent(link -> link.writeTo(connection));
    retire(connection);
  }

  void closed(Connection connection) {
    if (connection.isHandshakeComplete()) {
      lost(connection);
    } else {
      contacts.failed(connection).ifPresent(endpoint -> contactFailed(endpoint, connection.end()));
      linkOfDial(connection).ifPresent(link -> dialEnded(link, connection));
    }
  }

  private void dialEnded(PeerLink link, Connection dial) {
    if (closed || !dial.handshake.isDeclined() || !link.isOptional()) {
      dialFailed(link, dial.end().reason());
      return;
    }
    connections.quota.policy.declined(link.peer().id(), System.nanoTime());
    List<Message> unsent = new ArrayList<>();
    for (byte[] frame : link.declined()) {
      Message message = context.codec().decode(frame);
      if (message instanceof Links.DirectMessage) {
        // Queued again at once, so that no later message overtakes it.
        send(link.peer(), frame, frame.length, message instanceof Links.SecureMessage);
      } else {
        unsent.add(message);
      }
    }
    if (link.isUnconnected()) {
      remove(link);
    }
    context.inbound().declined(link.peer(), unsent);
  }

  private void lost(Connection connection) {
    PeerLink link = links.get(connection.peer().id());
    if (link == null) {
      return;
    }
    boolean wasCurrent = link.remove(connection);
    boolean graceful = connection.closedGracefully();
    if (wasCurrent && !link.isConnecting() && !graceful) {
      link.dropQueue();
    }
    if (link.isUnconnected()) {
      if (link.hasNothingToSend() && !(graceful && isKept(link.peer()))) {
        remove(link);
      } else {
        dial(link);
      }
    }
    link.flush();
    if (!graceful) {
      report(connection);
    }
  }

  /** A node without an address stays connected to the members through which it is found. */
  private boolean isKept(Peer peer) {
    return !closed
        && !context.self().endpoint().isDialable()
        && !connections.quota.isUnpinned(peer.id());
  }

  private void report(Connection connection) {
    if (!closed && connection.reportOnce()) {
      report(connection.peer(), connection.end().reason());
    }
  }

  private void report(Peer peer, String reason) {
    if (tunnels.isFailureInDoubt(peer.id())) {
      context.inbound().tunnelFailed(peer, reason);
    } else {
      context.inbound().unreachable(peer, reason);
    }
  }

  private void contactFailed(Endpoint endpoint, ConnectionEnd end) {
    if (!closed) {
      connections.duplicates.onUnreachable(endpoint);
      contacts.report(endpoint, end);
    }
  }

  private void dialFailed(PeerLink link, String reason) {
    link.connectFailed();
    if (link.isUnconnected()) {
      link.dropQueue();
      remove(link);
      if (!closed) {
        report(link.peer(), reason);
      }
    }
  }

  private Optional<PeerLink> linkOfDial(Connection connection) {
    return links.values().stream().filter(link -> link.dialling() == connection).findFirst();
  }

  /** Checks the timeouts of all connections, and gracefully closes idle and outdated ones. */
  void tick() {
    long now = System.nanoTime();
    connections.tick(now);
    trim();
    links.values().stream()
        .filter(link -> shouldRetire(link, now))
        .forEach(PeerLink::retireCurrent);
  }

  private boolean shouldRetire(PeerLink link, long now) {
    Connection current = link.current();
    // Only a peer without an address knows whether it needs its connection to this node.
    boolean isClosedByPeer =
        context.self().endpoint().isDialable() && !link.peer().endpoint().isDialable();
    long idle = context.config().timeouts().idle().toNanos();
    return current != null
        && current.isOpen()
        && (current.handshake.proof.isOutdated()
            || (link.isIdle()
                && now - current.activity.lastUse() > idle
                && !isKept(link.peer())
                && !isClosedByPeer));
  }

  /** Watches the paths that may cross a NAT, and measures their round trips. */
  void watchPaths(Duration timeout) {
    long now = System.nanoTime();
    connections.all().forEach(connection -> connection.watchPath(timeout));
    if (!context.self().endpoint().isDialable()
        && current().stream().anyMatch(open -> open.path.raisesSuspicion())) {
      current().forEach(open -> open.path.suspect());
    }
    for (Connection open : current()) {
      if (open.path.beginProbe(open.activity.lastUse(), now)) {
        sendOwn(open.peer(), new LivenessProbe());
      }
    }
  }

  /** Flushes and closes all connections. {@code done} runs when the last one is closed. */
  void close(Runnable done) {
    closed = true;
    if (paths != null) {
      paths.close();
    }
    for (PeerLink link : links.values()) {
      Connection current = link.current();
      if (current != null && current.isOpen()) {
        link.writeTo(current);
      }
      link.dropQueue();
    }
    contacts.dropQueues();
    tunnels.close();
    connections.close(done);
  }
}

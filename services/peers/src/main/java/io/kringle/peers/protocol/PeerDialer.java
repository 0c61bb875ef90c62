package io.kringle.peers.protocol;

import io.kringle.common.BackOff;
import io.kringle.common.BoundedMap;
import io.kringle.common.Result;
import io.kringle.common.Timer;
import io.kringle.peers.PeersConfig;
import io.kringle.peers.messages.ChannelMessage;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Links;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds and connects to peers by id: first at their remembered addresses, then by asking the ring.
 * It also dials remembered peers unasked, so that a peer that has lost track of this node is found.
 */
final class PeerDialer {
  /** The number of messages and requests after which a peer is remembered. */
  static final int FREQUENT = 10;

  private static final Duration TICK = Duration.ofMillis(100);
  private static final long DIAL_INTERVAL = Duration.ofMillis(250).toNanos();
  private static final long LOOKUP_INTERVAL = Duration.ofMillis(500).toNanos();

  /** Longer than the keep-alive interval of a channel. */
  private static final long RECENT = Duration.ofSeconds(3).toNanos();

  private static final long MAX_REDIAL_DELAY = Duration.ofSeconds(30).toNanos();

  /** The delay between redials is this fraction of the absence so far: 0.6 s after a minute. */
  private static final int ABSENCE_PER_DELAY = 100;

  private final World world;
  private final BiConsumer<Id, Consumer<Result<Peer>>> lookup;
  private final PeerDirectory directory;
  private final BoundedMap<Id, Contact> contacts;
  private Timer timer = Timer.NONE;
  private boolean redialling;

  /** The state of a peer since this node started. */
  private static final class Contact {
    @Nullable Peer peer;
    List<Endpoint> addresses = List.of();
    String obstacle = "it does not respond";
    boolean introduced;
    boolean everIntroduced;
    boolean lookingUp;
    int uses;
    long lastHeard;
    long nextDial;
    long nextLookup;
    long nextRedial;
  }

  PeerDialer(
      World world,
      BiConsumer<Id, Consumer<Result<Peer>>> lookup,
      PeersConfig config,
      PeerDirectory directory) {
    this.world = world;
    this.lookup = lookup;
    this.directory = directory;
    long capacity = 2L * PeersConfig.MAX_CHANNELS + config.maxRemembered();
    contacts = BoundedMap.lru((int) Math.min(capacity, Integer.MAX_VALUE));
  }

  private Contact contact(Id id) {
    Contact contact = contacts.get(id);
    if (contact == null) {
      contact = new Contact();
      Optional<PeerDirectory.Entry> entry = directory.find(id);
      contact.peer = entry.flatMap(PeerDirectory.Entry::peer).orElse(null);
      contact.addresses = entry.map(PeerDirectory.Entry::addresses).orElse(List.of());
      contact.lastHeard = world.now();
      contact.nextDial = world.now();
      contact.nextRedial = world.now();
      contact.nextLookup = world.now() + (contact.peer == null ? 0 : LOOKUP_INTERVAL);
      contacts.put(id, contact);
    }
    return contact;
  }

  private @Nullable Peer target(Id id) {
    return world.links().to(id).map(Links.Link::peer).orElse(contact(id).peer);
  }

  /**
   * Sends a message over an encrypted connection on which the peer has proved its id.
   *
   * @return false if the peer has not been found yet, or its send queue is full
   */
  boolean send(Id peer, ChannelMessage message) {
    Peer target = target(peer);
    return target != null && world.send(target, message);
  }

  private boolean isConnected(Id id, Contact contact) {
    return contact.introduced
        && (world.now() - contact.lastHeard < RECENT || world.links().to(id).isPresent());
  }

  /** Tries to connect to a peer, unless it is connected or was tried a moment ago. */
  void dial(Id id) {
    Contact contact = contact(id);
    long now = world.now();
    if (isConnected(id, contact) || now - contact.nextDial < 0) {
      return;
    }
    contact.nextDial = now + DIAL_INTERVAL;
    introduce(id, false);
    if (!contact.lookingUp && now - contact.nextLookup >= 0 && world.links().to(id).isEmpty()) {
      contact.lookingUp = true;
      lookup.accept(id, result -> found(id, contact, result));
    }
  }

  private void found(Id id, Contact contact, Result<Peer> result) {
    contact.lookingUp = false;
    contact.nextLookup = world.now() + LOOKUP_INTERVAL;
    if (result instanceof Result.Failed<Peer> failed) {
      contact.obstacle = "it is unknown or offline (" + failed.failure().message() + ")";
    } else if (result instanceof Result.Ok<Peer> ok && !isConnected(id, contact)) {
      contact.peer = ok.value();
      introduce(id, false);
    }
  }

  private void introduce(Id id, boolean reply) {
    Peer target = target(id);
    if (target != null) {
      if (!contact(id).addresses.isEmpty()) {
        world.links().hint(id, contact(id).addresses);
      }
      world.send(target, new Introduction(usable(world.links().ownAddresses().stream()), reply));
    }
  }

  /** Keeps IP addresses only, so that a peer cannot make this node resolve names. */
  private static List<Endpoint> usable(Stream<Endpoint> addresses) {
    return addresses
        .filter(address -> address.isAddress() && address.unreachableReason().isEmpty())
        .distinct()
        .limit(Introduction.MAX_ADDRESSES)
        .toList();
  }

  void heard(Peer from) {
    Contact contact = contact(from.id());
    contact.peer = from;
    contact.lastHeard = world.now();
  }

  void introduced(Peer from, Introduction introduction) {
    Contact contact = contact(from.id());
    heard(from);
    contact.introduced = true;
    contact.everIntroduced = true;
    Stream<Endpoint> observed =
        world.links().to(from.id()).stream().flatMap(link -> link.addresses().stream());
    contact.addresses = usable(Stream.concat(observed, introduction.addresses().stream()));
    directory.locate(from, contact.addresses);
    if (!introduction.reply()) {
      introduce(from.id(), true);
    }
  }

  void unreachable(Id id, String reason) {
    Contact contact = contacts.get(id);
    if (contact != null) {
      if (contact.introduced) {
        contact.lastHeard = world.now();
      }
      contact.introduced = false;
      contact.obstacle = reason;
    }
  }

  /** Describes why a peer could not be reached. */
  String obstacle(Id peer) {
    return world.links().insecureReason(peer).orElse(contact(peer).obstacle);
  }

  /** Notes that a message or request was exchanged with a peer. */
  void used(Id peer) {
    Contact contact = contact(peer);
    contact.uses = Math.min(contact.uses + 1, FREQUENT);
    if (directory.find(peer).isPresent()) {
      directory.use(peer, false);
    } else if (contact.uses == FREQUENT) {
      contact.uses = 0;
      remember(peer, false);
    }
  }

  /** Returns false if the directory has no room. */
  boolean remember(Id id, boolean pin) {
    if (!directory.use(id, pin)) {
      return false;
    }
    Contact contact = contact(id);
    if (contact.everIntroduced && contact.peer != null) {
      directory.locate(contact.peer, contact.addresses);
    }
    startRedialling();
    return true;
  }

  /** Dials pinned peers whenever they are not connected, and other peers until first reached. */
  void startRedialling() {
    if (!redialling && !directory.entries().isEmpty()) {
      redialling = true;
      timer = world.after(TICK, this::redial);
    }
  }

  private void redial() {
    long now = world.now();
    for (PeerDirectory.Entry entry : directory.entries()) {
      Contact contact = contact(entry.id());
      if ((entry.pinned() || !contact.everIntroduced)
          && now - contact.nextRedial >= 0
          && !isConnected(entry.id(), contact)) {
        long delay = Math.min((now - contact.lastHeard) / ABSENCE_PER_DELAY, MAX_REDIAL_DELAY);
        Duration mean = Duration.ofNanos(Math.max(delay, DIAL_INTERVAL));
        contact.nextRedial = now + BackOff.jitter(mean, world.random()).toNanos();
        dial(entry.id());
      }
    }
    redialling = false;
    startRedialling();
  }

  void stop() {
    redialling = true;
    timer.cancel();
  }
}

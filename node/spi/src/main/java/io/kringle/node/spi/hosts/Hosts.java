package io.kringle.node.spi.hosts;

import io.kringle.HostedName.Kind;
import io.kringle.common.HandlerProgress;
import io.kringle.common.Result;
import io.kringle.common.access.Grant;
import io.kringle.node.spi.Layer;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.routing.Responder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Connects the owners of keys with the nodes that run the application's code for a name (its
 * hosts). Every node has this layer. {@code docs/internals/hosts.md} describes the protocol. Used
 * in steps of the node.
 */
public interface Hosts extends Layer {
  /** The time for which a caller waits for a name to get a host. */
  Duration MAX_WAIT = Duration.ofSeconds(3);

  /** Handles a request that an owner has passed to this node. */
  @FunctionalInterface
  interface Handler {
    /** Fails with {@code NO_SERVICE} if it does nothing, because it no longer hosts the name. */
    void handle(String name, Peer owner, Message request, Responder responder);
  }

  /** Another node that hosts a name. Whatever it sends may be false. */
  interface Host {
    Peer peer();

    /** Returns how it has registered the name. */
    Message options();

    /** Returns the permissions of its token. */
    Grant grant();

    /** Whether it has asked to be {@linkplain HandlerProgress#isAvoided avoided} for this name. */
    boolean isAvoided();

    /**
     * Sends a request, which the host handles at most once. One of the callbacks runs once, in a
     * later step.
     *
     * @param done receives the host's result, or {@code TIMEOUT}. After {@code NO_SERVICE} the
     *     request had no effect, and the host is no longer chosen
     * @param lost receives the reason if the host was lost, and may have handled the request
     */
    void ask(
        Message request, Duration timeout, Consumer<Result<Message>> done, Consumer<String> lost);
  }

  /**
   * Lets this node host the names of one kind.
   *
   * @param offers returns the names with their options, which take at most 64 bytes
   */
  void serve(Kind kind, Supplier<SortedMap<String, Message>> offers, Handler handler);

  /** Returns the progress of this node's handler for a name, which its feature keeps up to date. */
  HandlerProgress progress(Kind kind, String name);

  /** Whether this node's own handler is to be avoided, and another host can probably take a key. */
  default boolean isRelieved(Kind kind, String name, Id key, long now) {
    return progress(kind, name).isAvoided(now)
        && choose(kind, name, key, List.of())
            .map(host -> !host.isAvoided())
            .orElseGet(() -> isSearching(kind, name));
  }

  /** Tells the ring that this node has added or removed names. */
  void offersChanged();

  /**
   * Returns the host of a key, by rendezvous hashing (Thaler, Ravishankar 1998). An avoided host is
   * chosen only if all are. If none is known, it starts a search, and the caller should ask again
   * shortly.
   *
   * @param excluded the hosts to pass over
   */
  Optional<Host> choose(Kind kind, String name, Id key, List<Peer> excluded);

  /** Whether the search for the hosts of a name has just begun, and will probably find one. */
  boolean isSearching(Kind kind, String name);

  /** Returns the message for a caller of a name without a host. */
  String explainAbsence(Kind kind, String name);
}

package io.kringle.sim.overlay;

import io.kringle.ring.Codec;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.routing.messages.RoutingMessage;
import io.kringle.testkit.Simulation;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;

/**
 * Prints the network messages of one key lookup or one node in a simulation, as they are delivered.
 * Lost messages do not appear.
 */
public final class MessageTrace implements Simulation.Watcher {
  /** The maximum number of printed messages. */
  public static final int MAX_LINES = 10_000;

  private final Codec codec;
  private final OptionalInt lookup;
  private final Optional<String> node;
  private final Consumer<String> lines;
  private int printed;

  /** Creates a trace of a lookup, selected by number, or of a node, selected by host name. */
  public MessageTrace(
      Codec codec, OptionalInt lookup, Optional<String> node, Consumer<String> lines) {
    this.codec = codec;
    this.lookup = lookup;
    this.node = node;
    this.lines = lines;
  }

  @Override
  public void delivered(long now, Peer from, Peer to, Message message) {
    if (printed < MAX_LINES && (concerns(from) || concerns(to) || carriesIt(message))) {
      printed++;
      lines.accept(
          String.format(Locale.ROOT, "%12.6f s  %s -> %s  %s", now / 1e9, from, to, message));
      if (printed == MAX_LINES) {
        lines.accept("the message trace was cut off after " + MAX_LINES + " lines");
      }
    }
  }

  private boolean concerns(Peer peer) {
    return node.isPresent() && node.get().equals(peer.endpoint().host());
  }

  private boolean carriesIt(Message message) {
    return lookup.isPresent()
        && message instanceof RoutingMessage.Hop hop
        && codec.decode(hop.body().array()) instanceof Lookup carried
        && carried.number() == lookup.getAsInt();
  }
}

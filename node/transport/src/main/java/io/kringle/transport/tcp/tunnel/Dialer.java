package io.kringle.transport.tcp.tunnel;

import io.kringle.ring.Endpoint;
import io.netty.channel.Channel;
import java.util.function.Consumer;

/** Opens TCP connections on the node's event loop. */
@FunctionalInterface
public interface Dialer {
  /**
   * Connects to an address.
   *
   * @param init adds the handlers, at most once
   * @param failed receives the reason if no connection results
   */
  void open(Endpoint to, Consumer<Channel> init, Consumer<String> failed);
}

package io.kringle.node.hosts;

import io.kringle.common.Result;
import io.kringle.common.access.Grant;
import io.kringle.node.hosts.HostMessage.Offer;
import io.kringle.node.spi.hosts.Hosts;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.function.Consumer;

/** One name of a host, as the owner of a key uses it. */
final class RemoteHost implements Hosts.Host {
  final HostSession session;
  final Offer offer;

  private final Message options;
  boolean isAvoided;

  RemoteHost(HostSession session, Offer offer, Message options) {
    this.session = session;
    this.offer = offer;
    this.options = options;
  }

  @Override
  public Peer peer() {
    return session.peer;
  }

  @Override
  public Message options() {
    return options;
  }

  @Override
  public boolean isAvoided() {
    return isAvoided;
  }

  @Override
  public Grant grant() {
    return session.grant;
  }

  @Override
  public void ask(
      Message request, Duration timeout, Consumer<Result<Message>> done, Consumer<String> lost) {
    session.ask(this, request, timeout, done, lost);
  }
}

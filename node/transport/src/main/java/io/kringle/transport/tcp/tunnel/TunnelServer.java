package io.kringle.transport.tcp.tunnel;

import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.io.ClientNetwork;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.transport.nat.NodeLookup;
import io.kringle.transport.tcp.handshake.Greeting;
import io.kringle.transport.tcp.handshake.Handshake;
import io.kringle.transport.tcp.path.Preamble;
import io.kringle.transport.tcp.path.Splicer;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.util.AttributeKey;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Forwards a client's connection to the node that its {@link TunnelRequest} names, or accepts it if
 * that is this node. Confined to the event loop.
 *
 * <p>Invariant: a client's bytes go only to an address that the ring has supplied, and only after
 * the node there has confirmed the requested id and ring.
 *
 * <p>Bounds: until it is spliced, a connection counts as a pending handshake, with that limit and
 * timeout. A tunnel buffers at most 24 KiB in each direction.
 */
// Justification: a failed write or close closes the channel, and the close is handled.
@SuppressWarnings("FutureReturnValueIgnored")
public final class TunnelServer {
  private static final AttributeKey<Boolean> FORWARDED =
      AttributeKey.valueOf(TunnelServer.class, "forwarded");
  private static final int BUFFER_BYTES = 8 << 10;

  private final Id self;
  private final Supplier<Optional<Id>> ring;
  private final MemberLookups members;
  private final Dialer dialer;
  private final Splicer splicer;
  private final Limits limits;
  private final TunnelQuota quota;
  private long refusals;

  /**
   * The limits of a member's tunnels.
   *
   * @param perSecond the rate of new tunnels to one member, after a {@code burst}
   * @param dialTimeout for that member's response
   */
  public record Limits(int maxTunnels, int perSecond, int burst, Duration dialTimeout) {}

  /** Creates the server of a member; {@code ring} supplies the id of its ring. */
  public TunnelServer(
      Id self,
      Supplier<Optional<Id>> ring,
      NodeLookup lookup,
      Predicate<Id> isKnown,
      Dialer dialer,
      Splicer splicer,
      Limits limits) {
    this.self = self;
    this.ring = ring;
    this.members = new MemberLookups(lookup, isKnown, System::nanoTime);
    this.dialer = dialer;
    this.splicer = splicer;
    this.limits = limits;
    this.quota = new TunnelQuota(limits);
  }

  /** Whether an accepted channel claims to come from a member that forwards for a client. */
  public static boolean isForwarded(Channel channel) {
    return channel.hasAttr(FORWARDED);
  }

  /** Prepares an accepted channel; {@code spliced} runs if the channel leaves this node's care. */
  public void accepted(Channel channel, Runnable spliced) {
    channel.pipeline().addFirst(new RequestReader(spliced));
  }

  /** Returns the number of tunnels that pass through this member. */
  public int tunnels() {
    return quota.size();
  }

  /** Returns the number of requests that this member could not serve. */
  public long refusals() {
    return refusals;
  }

  /** Handles the request of one connection, if it has one. */
  private final class RequestReader extends ByteToMessageDecoder {
    private final Runnable spliced;
    private @Nullable TunnelExchange onward;
    private boolean hasRequest;

    RequestReader(Runnable spliced) {
      this.spliced = spliced;
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> none) {
      if (hasRequest) {
        // A client waits for the response.
        in.skipBytes(in.readableBytes());
        ctx.close();
      } else if (TunnelRequest.begins(in)) {
        TunnelRequest.read(in).ifPresent(request -> serve(ctx.channel(), request));
      } else {
        ctx.pipeline().remove(this);
      }
    }

    private void serve(Channel client, TunnelRequest request) {
      hasRequest = true;
      Optional<Id> ringHash = ring.get().map(TunnelRequest::hash);
      if (ringHash.filter(own -> !own.equals(request.ringHash())).isPresent()) {
        refuse(client, "a node of another ring responds at this address", false);
      } else if (request.member().equals(self)) {
        if (request.isForwarded()) {
          client.attr(FORWARDED).set(true);
        }
        client.writeAndFlush(acceptance());
        client.pipeline().remove(this);
      } else if (request.isForwarded() || ringHash.isEmpty()) {
        refuse(client, "a different node answers at this address", false);
      } else {
        members.find(request.member(), networkOf(client), found -> located(client, request, found));
      }
    }

    private void located(Channel client, TunnelRequest request, Result<Peer> found) {
      if (found instanceof Result.Failed<Peer> error) {
        Failure failure = error.failure();
        refuse(client, failure.message(), failure.kind() == Failure.Kind.NOT_FOUND);
      } else if (found instanceof Result.Ok<Peer> ok && client.isActive()) {
        if (quota.tryDial(networkOf(client), request.member(), System.nanoTime())) {
          forward(client, request, ok.value());
        } else {
          refuse(client, "the member opens too many tunnels at once; retry later", false);
        }
      }
    }

    private void forward(Channel client, TunnelRequest request, Peer member) {
      TunnelExchange exchange =
          new TunnelExchange(
              request.forwarded(),
              (channel, id) -> splice(client, channel),
              failure ->
                  refuse(
                      client,
                      "the member cannot reach " + member.endpoint() + ": " + failure.reason(),
                      true));
      onward = exchange;
      Future<?> timeout =
          client
              .eventLoop()
              .schedule(
                  () -> exchange.fail("no response"),
                  limits.dialTimeout().toNanos(),
                  TimeUnit.NANOSECONDS);
      client.closeFuture().addListener(down -> timeout.cancel(false));
      exchange.start(dialer, member.endpoint());
    }

    private void splice(Channel client, Channel member) {
      Runnable close =
          () -> {
            client.close();
            member.close();
          };
      TunnelQuota.Tunnel tunnel = new TunnelQuota.Tunnel(networkOf(client), close);
      if (!quota.tryAdd(tunnel)) {
        member.close();
        refuse(
            client,
            "limit of " + quota.size() + " tunnels reached (kringle.transport.max-clients)",
            false);
        return;
      }
      spliced.run();
      while (client.pipeline().last() != null) {
        client.pipeline().removeLast();
      }
      Runnable greet = () -> client.writeAndFlush(acceptance());
      splicer.join(
          client, member, BUFFER_BYTES, Splicer.Pace.UNLIMITED, greet, () -> quota.remove(tunnel));
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) throws Exception {
      super.channelInactive(ctx);
      if (onward != null) {
        onward.cancel();
      }
    }
  }

  private static ClientNetwork networkOf(Channel client) {
    return ClientNetwork.of(((InetSocketAddress) client.remoteAddress()).getAddress());
  }

  private ByteBuf acceptance() {
    return new Preamble(Preamble.Kind.ACCEPT, self).encode();
  }

  /** {@code isConfirmed} tells the client that the cause lies with the member that it asked for. */
  private void refuse(Channel client, String reason, boolean isConfirmed) {
    refusals++;
    ByteBuf bytes = client.alloc().buffer(Handshake.MAX_BYTES);
    Handshake.write(
        bytes,
        isConfirmed
            ? new Greeting.Unreachable(false, reason)
            : new Greeting.Refusal(false, reason));
    client.writeAndFlush(bytes).addListener(ChannelFutureListener.CLOSE);
  }
}

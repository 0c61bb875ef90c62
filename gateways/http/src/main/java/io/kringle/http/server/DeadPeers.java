package io.kringle.http.server;

import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.epoll.EpollSocketChannelConfig;
import io.netty.channel.epoll.EpollTcpInfo;
import io.netty.channel.socket.nio.NioChannelOption;
import jdk.net.ExtendedSocketOptions;

/**
 * Notices within seconds that the machine of a client has vanished, which TCP alone does after a
 * quarter of an hour. {@code TCP_USER_TIMEOUT} would also end a live client that reads slowly.
 */
final class DeadPeers {
  private static final int IDLE_SECONDS = 2;
  private static final int PROBES = 4;
  private static final long MAX_SILENCE_MILLIS = (IDLE_SECONDS + PROBES) * 1_000L;

  private DeadPeers() {}

  /** Makes the operating system close an idle connection whose peer answers no probes. */
  static void probe(Channel channel) {
    ChannelConfig config = channel.config();
    config.setOption(ChannelOption.SO_KEEPALIVE, true);
    if (config instanceof EpollSocketChannelConfig linux) {
      linux.setTcpKeepIdle(IDLE_SECONDS).setTcpKeepIntvl(1).setTcpKeepCnt(PROBES);
    } else {
      config.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE), IDLE_SECONDS);
      config.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL), 1);
      config.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPCOUNT), PROBES);
    }
  }

  /** Whether sent data stays unacknowledged, in which case no probes are sent. Needs Linux. */
  static boolean isGone(Channel channel) {
    if (!(channel instanceof EpollSocketChannel linux) || !channel.isActive()) {
      return false;
    }
    EpollTcpInfo tcp = linux.tcpInfo();
    // A peer whose window is closed gets probes instead of data.
    return (tcp.retransmits() > 0 || tcp.probes() > 1) && tcp.lastAckRecv() > MAX_SILENCE_MILLIS;
  }
}

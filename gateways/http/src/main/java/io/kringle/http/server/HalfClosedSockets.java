package io.kringle.http.server;

import io.kringle.common.io.Logs;
import io.netty.channel.Channel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.epoll.Native;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Method;
import org.slf4j.Logger;

/**
 * Works around a defect of Netty 4.2 (seen in 4.2.21, since its pull request 16689). Netty removes
 * a socket from epoll when it has no flags left, as after a client's half-close, and never adds it
 * again. The channel then fails as soon as it must wait to read or write.
 */
final class HalfClosedSockets {
  private static final Logger LOG = Logs.get(HalfClosedSockets.class);

  private HalfClosedSockets() {}

  /**
   * Sets a flag that Netty never clears, and has no public method for. An edge-triggered socket
   * also reports a reset only once, instead of keeping the thread busy.
   */
  static void keepRegistered(Channel channel) {
    if (channel instanceof EpollSocketChannel && channel.isActive()) {
      try {
        Method setFlag =
            Class.forName("io.netty.channel.epoll.AbstractEpollChannel")
                .getDeclaredMethod("setFlag", int.class);
        setFlag.setAccessible(true);
        setFlag.invoke(channel, Native.EPOLLET);
      } catch (ReflectiveOperationException | InaccessibleObjectException unavailable) {
        LOG.debug("A large response on a half-closed connection may be cut short", unavailable);
      }
    }
  }
}

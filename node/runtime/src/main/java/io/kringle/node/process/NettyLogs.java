package io.kringle.node.process;

import io.kringle.common.io.Logs;
import io.netty.util.internal.logging.InternalLogLevel;
import io.netty.util.internal.logging.InternalLogger;
import io.netty.util.internal.logging.InternalLoggerFactory;
import io.netty.util.internal.logging.Slf4JLoggerFactory;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.Locale;
import java.util.Set;
import org.slf4j.Logger;

/**
 * Sends what Netty logs on Kringle's threads through {@link Logs}. Netty has one factory for the
 * whole JVM, so on the application's threads its loggers behave as before.
 */
final class NettyLogs extends InternalLoggerFactory {
  private static final Set<String> LEVELS = Set.of("trace", "debug", "info", "warn", "error");

  private final Slf4JLoggerFactory slf4j;

  private NettyLogs(Slf4JLoggerFactory slf4j) {
    this.slf4j = slf4j;
  }

  /**
   * Affects the classes of Netty that are initialized later. Keeps an application's own factory.
   */
  static void install() {
    if (getDefaultFactory() instanceof Slf4JLoggerFactory slf4j) {
      setDefaultFactory(new NettyLogs(slf4j));
    }
  }

  @Override
  protected InternalLogger newInstance(String name) {
    InternalLogger direct = slf4j.newInstance(name);
    Logger queued = Logs.get(name);
    return (InternalLogger)
        Proxy.newProxyInstance(
            InternalLogger.class.getClassLoader(),
            new Class<?>[] {InternalLogger.class},
            (proxy, method, arguments) -> {
              boolean writes = LEVELS.contains(method.getName()) || method.getName().equals("log");
              if (writes && Thread.currentThread().getName().startsWith("kringle-")) {
                write(queued, method, arguments);
                return null;
              }
              return method.invoke(direct, arguments);
            });
  }

  /** Calls the method of SLF4J that has the same level and parameters as that of Netty. */
  private static void write(Logger logger, Method method, Object[] all)
      throws ReflectiveOperationException {
    int first = all[0] instanceof InternalLogLevel ? 1 : 0;
    String level = first == 0 ? method.getName() : all[0].toString().toLowerCase(Locale.ROOT);
    Class<?>[] types = Arrays.copyOfRange(method.getParameterTypes(), first, all.length);
    Object[] arguments = Arrays.copyOfRange(all, first, all.length);
    if (types[0] == Throwable.class) {
      types = new Class<?>[] {String.class, Throwable.class};
      arguments = new Object[] {"unexpected exception", arguments[0]};
    }
    Logger.class.getMethod(level, types).invoke(logger, arguments);
  }
}

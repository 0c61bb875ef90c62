package io.kringle.sim;

import io.kringle.common.Result;
import io.kringle.replication.Records;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.function.Consumer;

/** Intercepts the single writes of a simulated node's features, to observe or distort them. */
@FunctionalInterface
public interface WriteInterceptor {
  /** Takes the place of {@link Records#write}. */
  void write(Write write, Duration timeout, Consumer<Result<WriteOutcome>> done);

  /** Returns records whose writes come here, and whose other calls go to the given records. */
  @SuppressWarnings("unchecked") // Justification: the signature of Records.write.
  default Records around(Records records) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          if (method.getName().equals("write")) {
            write(
                (Write) arguments[0],
                (Duration) arguments[1],
                (Consumer<Result<WriteOutcome>>) arguments[2]);
            return null;
          }
          try {
            return method.invoke(records, arguments);
          } catch (InvocationTargetException thrown) {
            throw thrown.getTargetException();
          }
        };
    return (Records)
        Proxy.newProxyInstance(
            Records.class.getClassLoader(), new Class<?>[] {Records.class}, handler);
  }
}

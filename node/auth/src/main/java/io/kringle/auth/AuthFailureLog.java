package io.kringle.auth;

import io.kringle.auth.Authenticator.Verdict;
import io.kringle.common.io.ClientNetwork;
import io.kringle.common.io.Logs;
import io.kringle.spi.FrontendContext;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/**
 * Writes failed authentications to the audit log. Anyone can cause them, so their rate is limited,
 * and the next line counts those that were omitted. Thread-safe.
 */
public final class AuthFailureLog {
  private static final Logger AUDIT = Logs.get("io.kringle.audit");

  static final Duration WINDOW = Duration.ofMinutes(1);
  static final int MAX_LINES = 100;

  /** Lower than the total, so that one noisy client does not hide the others. */
  static final int MAX_LINES_PER_SOURCE = 10;

  private record Source(ClientNetwork network, String reason) {}

  private final LongSupplier nanos;
  private final Consumer<String> log;

  /** The lines of this window. Guarded by this, like the fields below. */
  private final Map<Source, Integer> lines = new HashMap<>();

  private int total;
  private long windowBegin;
  private long omitted;

  /** Creates a log that passes its lines to {@code log}. */
  public AuthFailureLog(LongSupplier nanos, Consumer<String> log) {
    this.nanos = nanos;
    this.log = log;
    windowBegin = nanos.getAsLong();
  }

  /** Returns the instance that all front ends of a node share. */
  public static AuthFailureLog of(FrontendContext context) {
    return context.shared(AuthFailureLog.class, AuthFailureLog::create);
  }

  static AuthFailureLog create() {
    return new AuthFailureLog(System::nanoTime, line -> AUDIT.info("{}", line));
  }

  /** Logs a verdict unless it accepts the token, and returns it. */
  public Verdict recordIfFailed(
      String protocol, InetAddress from, String presented, Verdict verdict) {
    verdict.failure().ifPresent(reason -> record(protocol, from, presented, reason));
    return verdict;
  }

  /**
   * Logs a failure.
   *
   * @param presented the text that was presented as a token, of which only the id is logged
   * @param reason a fixed text, with nothing that the caller has sent
   */
  public synchronized void record(
      String protocol, InetAddress from, String presented, String reason) {
    long now = nanos.getAsLong();
    if (now - windowBegin >= WINDOW.toNanos()) {
      windowBegin = now;
      lines.clear();
      total = 0;
    }
    Source source = new Source(ClientNetwork.of(from), reason);
    if (total == MAX_LINES || lines.getOrDefault(source, 0) == MAX_LINES_PER_SOURCE) {
      omitted++;
      return;
    }
    lines.merge(source, 1, Integer::sum);
    total++;
    log.accept(
        "authentication failed protocol=%s token=%s address=%s reason=\"%s\"%s"
            .formatted(
                protocol,
                Tokens.idOf(presented).orElse("none"),
                from.getHostAddress(),
                reason,
                omitted == 0 ? "" : " omitted=" + omitted));
    omitted = 0;
  }
}

package io.kringle.cli.support;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.function.LongConsumer;
import java.util.function.LongToDoubleFunction;

/**
 * Shows progress: as a redrawn bar on a terminal, and as occasional lines elsewhere. Thread-safe.
 */
public final class Progress implements LongConsumer, AutoCloseable {
  private static final int BAR_WIDTH = 30;
  private static final long TERMINAL_INTERVAL_NANOS = 100_000_000L;
  private static final long PLAIN_INTERVAL_NANOS = 2_000_000_000L;

  private final String label;
  private final LongToDoubleFunction fraction;
  private final PrintStream out;
  private final boolean terminal;
  private final long start = System.nanoTime();
  private long done;
  private long lastDrawn = start;

  /**
   * Creates a progress display.
   *
   * @param fraction maps the completed count to a value from 0 to 1, or to NaN if the total is
   *     unknown
   * @param terminal whether a line can be redrawn
   */
  public Progress(String label, LongToDoubleFunction fraction, PrintStream out, boolean terminal) {
    this.label = label;
    this.fraction = fraction;
    this.out = out;
    this.terminal = terminal;
  }

  public static Progress of(String label, long total) {
    return onStandardError(label, done -> (double) done / total);
  }

  public static Progress of(String label) {
    return onStandardError(label, done -> Double.NaN);
  }

  /** Returns a display that is silent except on a terminal; a total of zero is unknown. */
  public static Progress onTerminal(String label, long total) {
    PrintStream out =
        Terminal.isErr()
            ? System.err
            : new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
    return new Progress(label, done -> total == 0 ? Double.NaN : (double) done / total, out, true);
  }

  public static Progress onStandardError(String label, LongToDoubleFunction fraction) {
    return new Progress(label, fraction, System.err, Terminal.isErr());
  }

  @Override
  public synchronized void accept(long now) {
    done = Math.max(done, now);
    long time = System.nanoTime();
    if (time - lastDrawn >= (terminal ? TERMINAL_INTERVAL_NANOS : PLAIN_INTERVAL_NANOS)) {
      lastDrawn = time;
      draw(time, terminal ? "" : "\n");
    }
  }

  /** Draws a permanent line with a remark. */
  public synchronized void remark(String text) {
    draw(System.nanoTime(), "  " + text + "\n");
  }

  public synchronized void finish() {
    draw(System.nanoTime(), "\n");
  }

  /** Finishes the line, so that a result or an error starts on a new one. */
  @Override
  public void close() {
    finish();
  }

  private void draw(long time, String end) {
    double seconds = Math.max(1e-3, (time - start) / 1e9);
    String rate = String.format(Locale.ROOT, "%,d/s", Math.round(done / seconds));
    String line = String.format(Locale.ROOT, "  %s %s%,d  %s", label, bar(), done, rate);
    out.print(terminal ? "\r" + line + "   " + end : line + end);
    out.flush();
  }

  private String bar() {
    double part = fraction.applyAsDouble(done);
    if (Double.isNaN(part)) {
      return "";
    }
    int filled = (int) (BAR_WIDTH * Math.max(0, Math.min(part, 1)));
    return "[" + "#".repeat(filled) + ".".repeat(BAR_WIDTH - filled) + "] ";
  }
}

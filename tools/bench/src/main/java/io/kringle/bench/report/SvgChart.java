package io.kringle.bench.report;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Draws benchmark results as SVG. A chart has its own background, so it stays readable on a page
 * whose theme differs from the browser's.
 */
final class SvgChart {
  private static final int WIDTH = 880;
  private static final int ROW = 20;
  private static final int LABELS = 148;
  private static final String STYLE =
      "text{font:13px sans-serif;fill:#1f2328}.head{font-weight:bold}.end{text-anchor:end}"
          + ".note{opacity:.7}"
          + ".back{fill:#fff}line{stroke:#8b949e;stroke-opacity:.4}line.range{stroke:#1f2328;stroke-opacity:.7}"
          + "@media(prefers-color-scheme:dark){text{fill:#e6edf3}.back{fill:#0d1117}"
          + "line.range{stroke:#e6edf3}}";

  private final ComparisonResults results;
  private final String title;
  private final StringBuilder body = new StringBuilder();

  SvgChart(ComparisonResults results, String title) {
    this.results = results;
    this.title = title;
    text(16, 24, "head", title);
  }

  /**
   * Draws a band for each measured set-up, with a panel of bars for each criterion. Each panel has
   * its own scale, because only its systems are comparable.
   */
  String bars(List<Criterion> criteria, int columns) {
    text(WIDTH - 16, 24, "note end", "bar and figure: median; line: range");
    int width = (WIDTH - LABELS) / columns;
    int y = 40;
    for (Setup setup : Setup.values()) {
      if (criteria.stream().allMatch(criterion -> figures(criterion, setup).isEmpty())) {
        continue;
      }
      add("<line x1='16' x2='%d' y1='%d' y2='%2$d'/>", WIDTH - 16, y);
      y += ROW;
      text(16, y, "head", setup.description);
      for (int first = 0; first < criteria.size(); first += columns) {
        y += ROW + 2;
        for (int column = 0; column < Math.min(columns, criteria.size() - first); column++) {
          panel(criteria.get(first + column), setup, LABELS + column * width, y, width);
        }
        for (Contender system : setup.contenders()) {
          y += ROW;
          text(LABELS - 8, y, "end", system.label);
        }
      }
      y += 14;
    }
    return finish(y);
  }

  private void panel(Criterion criterion, Setup setup, int x, int top, int width) {
    text(x, top, "note", criterion.label());
    double max = figures(criterion, setup).stream().mapToDouble(Figure::max).max().orElse(1);
    boolean isLatency = Criterion.LATENCIES.contains(criterion);
    // The rest of the width is for the figure.
    double scale = (width - (isLatency ? 150 : 76)) / max;
    int y = top;
    for (Contender system : setup.contenders()) {
      y += ROW;
      Optional<Figure> measured = criterion.of(results, system);
      if (measured.isEmpty()) {
        text(x, y, "note", "not compared");
        continue;
      }
      Figure figure = measured.orElseThrow();
      add(
          "<rect x='%d' y='%d' width='%.1f' height='14' fill='%s'/>",
          x, y - 12, figure.median() * scale, system.colour);
      double end = x + figure.max() * scale;
      add(
          "<line class='range' x1='%.1f' x2='%.1f' y1='%d' y2='%3$d'/>",
          x + figure.min() * scale, end, y - 5);
      String label = criterion.format(figure.median());
      if (isLatency) {
        Figure tail = results.figure(system, criterion.workload(), "p99-ms").orElseThrow();
        label += " (p99 " + Criterion.digits(tail.median()) + ")";
      }
      text(end + 6, y, "", label);
    }
  }

  private List<Figure> figures(Criterion criterion, Setup setup) {
    return setup.contenders().stream()
        .flatMap(system -> criterion.of(results, system).stream())
        .toList();
  }

  /** Draws a line for each system through its rates in the windows after a cold start. */
  String coldStart() {
    List<double[]> lines = Stream.of(Contender.values()).map(this::windows).toList();
    int windows = lines.stream().mapToInt(line -> line.length).max().orElseThrow();
    double max = lines.stream().flatMapToDouble(Arrays::stream).max().orElse(1);
    double step = Criterion.round(max / 5, 1).doubleValue();
    int steps = (int) Math.ceil(max / step);
    double scale = 240 / (steps * step);
    for (int i = 0; i <= steps; i++) {
      double y = 290 - i * step * scale;
      add("<line x1='76' x2='710' y1='%.1f' y2='%1$.1f'/>", y);
      text(70, y + 4, "end", Criterion.PUTS.format(i * step));
    }
    double width = 634.0 / windows;
    for (int i = 0; i < windows; i++) {
      text(76 + (i + 0.5) * width - 24, 310, "", 10 * i + "–" + 10 * (i + 1) + " s");
    }
    int legend = 40;
    for (Contender system : Contender.values()) {
      double[] rates = windows(system);
      List<String> points = new ArrayList<>();
      for (int i = 0; i < rates.length; i++) {
        double x = 76 + (i + 0.5) * width;
        double y = 290 - rates[i] * scale;
        add("<circle cx='%.1f' cy='%.1f' r='3.5' fill='%s'/>", x, y, system.colour);
        points.add(String.format(Locale.ROOT, "%.1f,%.1f", x, y));
      }
      add(
          "<polyline points='%s' fill='none' stroke='%s' stroke-width='2'/>",
          String.join(" ", points), system.colour);
      legend += ROW;
      add("<circle cx='728' cy='%d' r='5' fill='%s'/>", legend - 4, system.colour);
      text(740, legend, "", system.label);
    }
    return finish(326);
  }

  private double[] windows(Contender system) {
    return IntStream.iterate(1, window -> window + 1)
        .mapToObj(window -> results.figure(system, "start", "rate-" + window))
        .takeWhile(Optional::isPresent)
        .mapToDouble(rate -> rate.orElseThrow().median())
        .toArray();
  }

  private void text(double x, double y, String style, String text) {
    add("<text x='%.1f' y='%.1f' class='%s'>%s</text>", x, y, style, text);
  }

  // Justification: all callers pass a literal, and the annotation that says so is not a dependency.
  @SuppressWarnings("AnnotateFormatMethod")
  private void add(String format, Object... arguments) {
    body.append(String.format(Locale.ROOT, format, arguments)).append('\n');
  }

  private String finish(int height) {
    return String.format(
        Locale.ROOT,
        """
        <svg xmlns='http://www.w3.org/2000/svg' width='%d' height='%d' viewBox='0 0 %1$d %2$d'>
        <title>%s</title>
        <style>%s</style>
        <rect class='back' width='%1$d' height='%2$d' rx='6'/>
        %s</svg>
        """,
        WIDTH,
        height,
        title,
        STYLE,
        body);
  }
}

package io.kringle;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A small map of strings that travels with a message, a task, a call, a command or a saga.
 * Immutable.
 *
 * <pre>{@code
 * node.topics().publish("orders", new byte[0], Headers.of("tenant", "acme")).await();
 * }</pre>
 *
 * <p>A name has 1 to 64 ASCII letters, digits, dots, dashes and underscores. As in HTTP, its case
 * is ignored, and it reads back in lower case. A value has no control characters or line breaks.
 * All headers together have at most {@value #MAX_BYTES} bytes, counted as those of the names and
 * values in UTF-8, plus two for each header. {@value #TRACEPARENT} and {@value #TRACELINK} are not
 * counted, so a trace never makes a message fail. Neither is {@value #ORDERING_KEY}.
 */
public final class Headers {
  /** The maximum size of the headers of one message. */
  public static final int MAX_BYTES = 4_096;

  /** The span that has sent the message (W3C Trace Context, section 3.2). */
  public static final String TRACEPARENT = "traceparent";

  /** The data of tracing systems that belongs to the span (W3C Trace Context, section 3.3). */
  public static final String TRACESTATE = "tracestate";

  /** The application's data that follows a trace (W3C Baggage). */
  public static final String BAGGAGE = "baggage";

  /**
   * The span that has created the schedule or timer of the message, in the form of {@value
   * #TRACEPARENT}. The message starts a new trace.
   */
  public static final String TRACELINK = "tracelink";

  /**
   * The key by which a consumer group orders the messages of a topic: 1 to {@value
   * #MAX_ORDERING_KEY_BYTES} bytes.
   */
  public static final String ORDERING_KEY = "ordering-key";

  /** The maximum size of an {@link #ORDERING_KEY} in UTF-8. */
  public static final int MAX_ORDERING_KEY_BYTES = 512;

  /** The headers of the W3C trace context. */
  public static final List<String> TRACE_CONTEXT = List.of(TRACEPARENT, TRACESTATE, BAGGAGE);

  /** No headers. */
  public static final Headers NONE = new Headers("", false);

  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,64}");
  private static final Pattern FORBIDDEN = Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}\\p{Cs}]");

  /** The version, the ids of the trace and the span, the flags, and what a later version adds. */
  private static final Pattern SPAN =
      Pattern.compile(
          "(?!ff)([0-9a-f]{2})(-(?!0{32})[0-9a-f]{32}-(?!0{16})[0-9a-f]{16}-[0-9a-f]{2})(-.*)?");

  /** Lines {@code name=value}, sorted by name. A map of many short headers would be far larger. */
  private final String lines;

  /** An instruction to the sender, which is neither sent nor compared. */
  private final boolean startsTrace;

  private Headers(String lines, boolean startsTrace) {
    this.startsTrace = startsTrace;
    this.lines = lines;
  }

  /**
   * Returns one header.
   *
   * @throws IllegalArgumentException as {@link #of(Map)} does
   */
  public static Headers of(String name, String value) {
    return NONE.with(name, value);
  }

  /**
   * Returns the header that gives a message an ordering key, such as {@code order/17}. A consumer
   * group handles the messages of one key in order, one at a time.
   *
   * @throws IllegalArgumentException if the key is empty or too long, or has a control character
   */
  public static Headers orderingKey(String key) {
    return of(ORDERING_KEY, key);
  }

  /** Rejects a prefix with which no ordering key can begin. */
  static void checkKeyPrefix(String prefix) {
    if (prefix.getBytes(StandardCharsets.UTF_8).length > MAX_ORDERING_KEY_BYTES
        || FORBIDDEN.matcher(prefix).find()) {
      throw new IllegalArgumentException(
          "a key prefix may have up to "
              + MAX_ORDERING_KEY_BYTES
              + " bytes, and no control character");
    }
  }

  /**
   * Returns the headers of a map.
   *
   * @throws IllegalArgumentException if a name or value is invalid, two names differ only in case,
   *     a {@value #TRACEPARENT} is malformed, or the headers are too large
   */
  public static Headers of(Map<String, String> headers) {
    SortedMap<String, String> valid = new TreeMap<>();
    headers.forEach((name, value) -> addNew(valid, name, value));
    return ofValid(valid);
  }

  /**
   * Reads the result of {@link #format}: a line {@code name=value} for each header.
   *
   * @throws IllegalArgumentException if a line is malformed, or as {@link #of(Map)} does
   */
  public static Headers parse(String lines) {
    SortedMap<String, String> valid = new TreeMap<>();
    lines
        .lines()
        .forEach(line -> {
          int split = line.indexOf('=');
          if (split < 0) {
            throw new IllegalArgumentException("a header must have the form name=value");
          }
          addNew(valid, line.substring(0, split), line.substring(split + 1));
        });
    return ofValid(valid);
  }

  private static void addNew(Map<String, String> headers, String name, String value) {
    String lower = checkName(name);
    if (headers.put(lower, checkValue(lower, value)) != null) {
      throw new IllegalArgumentException("the header '" + lower + "' is given twice");
    }
  }

  private static String checkName(String name) {
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "the name of a header must be 1 to 64 ASCII letters, digits, dots, dashes and"
              + " underscores, was "
              + Names.abbreviate(FORBIDDEN.matcher(name).replaceAll("?")));
    }
    return name.toLowerCase(Locale.ROOT);
  }

  private static String checkValue(String name, String value) {
    Objects.requireNonNull(value, "the value of a header is null");
    if (FORBIDDEN.matcher(value).find()) {
      throw new IllegalArgumentException(
          "the header '"
              + name
              + "' has a line break, a control character or an unpaired surrogate");
    }
    if (name.equals(ORDERING_KEY)
        && (value.isEmpty()
            || value.getBytes(StandardCharsets.UTF_8).length > MAX_ORDERING_KEY_BYTES)) {
      throw new IllegalArgumentException(
          "an ordering key must have 1 to " + MAX_ORDERING_KEY_BYTES + " bytes");
    }
    return isSpan(name)
        ? span(value)
            .orElseThrow(() ->
                new IllegalArgumentException(
                    "the header '"
                        + name
                        + "' must have the form 00-TRACE-SPAN-FLAGS of W3C Trace Context"))
        : value;
  }

  private static boolean isSpan(String name) {
    return name.equals(TRACEPARENT) || name.equals(TRACELINK);
  }

  /** Reads a later version as version 00 (W3C Trace Context, section 3.2.4). */
  private static Optional<String> span(String value) {
    Matcher span = SPAN.matcher(value);
    return span.matches() && (span.group(3) == null || !span.group(1).equals("00"))
        ? Optional.of("00" + span.group(2))
        : Optional.empty();
  }

  private static Headers ofValid(SortedMap<String, String> headers) {
    long size = size(headers);
    if (size > MAX_BYTES) {
      throw new IllegalArgumentException(
          "the headers have " + size + " bytes; the maximum is " + MAX_BYTES);
    }
    StringBuilder lines = new StringBuilder();
    headers.forEach((name, value) -> lines.append(name).append('=').append(value).append('\n'));
    return headers.isEmpty() ? NONE : new Headers(lines.toString(), false);
  }

  private Headers changedTo(SortedMap<String, String> headers) {
    return startsTrace ? new Headers(ofValid(headers).lines, true) : ofValid(headers);
  }

  private static long size(Map<String, String> headers) {
    return headers.entrySet().stream()
        .filter(header -> !isSpan(header.getKey()) && !header.getKey().equals(ORDERING_KEY))
        .mapToLong(header -> size(header.getKey(), header.getValue()))
        .sum();
  }

  private static long size(String name, String value) {
    return name.length() + 2L + value.getBytes(StandardCharsets.UTF_8).length;
  }

  /**
   * Returns a copy in which a header has this value. The lists of the trace context make room for
   * it, since any caller may have filled them.
   *
   * @throws IllegalArgumentException as {@link #of(Map)} does
   */
  public Headers with(String name, String value) {
    SortedMap<String, String> headers = toMap();
    String lower = checkName(name);
    headers.put(lower, checkValue(lower, value));
    if (size(headers) > MAX_BYTES && !TRACE_CONTEXT.contains(lower)) {
      String state = Objects.toString(headers.remove(TRACESTATE), "");
      String baggage = Objects.toString(headers.remove(BAGGAGE), "");
      addList(headers, TRACESTATE, state);
      addList(headers, BAGGAGE, baggage);
    }
    return changedTo(headers);
  }

  /**
   * Returns these headers if they have an {@link #ORDERING_KEY}, and otherwise a copy with this
   * one. A character that no header may contain becomes a question mark.
   */
  public Headers withDefaultOrderingKey(String key) {
    return get(ORDERING_KEY).isPresent()
        ? this
        : with(ORDERING_KEY, FORBIDDEN.matcher(key).replaceAll("?"));
  }

  /** Returns a copy without a header. */
  public Headers without(String name) {
    SortedMap<String, String> headers = toMap();
    return headers.remove(name.toLowerCase(Locale.ROOT)) == null ? this : changedTo(headers);
  }

  /**
   * Returns a copy with the trace context of a request, such as one of HTTP. It never fails: as the
   * W3C standards require, it ignores a malformed {@value #TRACEPARENT} with its {@value
   * #TRACESTATE}, and drops the last members of a list that does not fit.
   *
   * @param context values for the names of {@link #TRACE_CONTEXT}; other names are ignored
   */
  public Headers withTraceContext(Map<String, String> context) {
    if (context.isEmpty()) {
      return this;
    }
    SortedMap<String, String> headers = toMap();
    Optional<String> parent = span(context.getOrDefault(TRACEPARENT, ""));
    if (parent.isPresent()) {
      headers.put(TRACEPARENT, parent.get());
      headers.keySet().removeAll(List.of(TRACELINK, TRACESTATE));
      addList(headers, TRACESTATE, context.getOrDefault(TRACESTATE, ""));
    }
    addList(headers, BAGGAGE, context.getOrDefault(BAGGAGE, ""));
    return startsTrace ? ofValid(headers).inNewTrace() : ofValid(headers);
  }

  private static void addList(Map<String, String> headers, String name, String members) {
    String list = members.replace('\t', ' ');
    if (!list.isEmpty() && list.chars().allMatch(each -> each >= ' ' && each <= '~')) {
      headers.remove(name);
      int room = (int) (MAX_BYTES - size(headers) - size(name, ""));
      int end = list.length() <= room ? list.length() : list.lastIndexOf(',', room);
      if (end > 0) {
        headers.put(name, list.substring(0, end));
      }
    }
  }

  /**
   * Returns a copy that starts a new trace. It has no trace context, but a {@value #TRACELINK} to
   * the present span. A sender with a tracer replaces the link by one to its own span. Use it for
   * work that repeats itself, so that its trace ends.
   */
  public Headers inNewTrace() {
    SortedMap<String, String> headers = toMap();
    get(TRACEPARENT).ifPresent(parent -> headers.put(TRACELINK, parent));
    headers.keySet().removeAll(TRACE_CONTEXT);
    return new Headers(ofValid(headers).lines, true);
  }

  /** Returns a copy with the application's own headers alone. */
  public Headers withoutTrace() {
    SortedMap<String, String> headers = toMap();
    headers.keySet().removeAll(TRACE_CONTEXT);
    headers.remove(TRACELINK);
    return ofValid(headers);
  }

  /** Returns the value of a header. */
  public Optional<String> get(String name) {
    if (!isEmpty()) {
      String start = name.toLowerCase(Locale.ROOT);
      for (int at = 0; at < lines.length(); at = lines.indexOf('\n', at) + 1) {
        if (lines.indexOf('=', at) == at + start.length() && lines.startsWith(start, at)) {
          return Optional.of(lines.substring(at + start.length() + 1, lines.indexOf('\n', at)));
        }
      }
    }
    return Optional.empty();
  }

  /** Returns the id of the trace to which the message belongs, as 32 hexadecimal digits. */
  public Optional<String> traceId() {
    return get(TRACEPARENT).map(parent -> parent.substring(3, 35));
  }

  /** Returns whether there are no headers. */
  public boolean isEmpty() {
    return lines.isEmpty();
  }

  /** Returns all headers as an unmodifiable map, sorted by name. */
  public Map<String, String> asMap() {
    return Collections.unmodifiableMap(toMap());
  }

  private SortedMap<String, String> toMap() {
    SortedMap<String, String> headers = new TreeMap<>();
    lines.lines().map(line -> line.split("=", 2)).forEach(pair -> headers.put(pair[0], pair[1]));
    return headers;
  }

  /** Returns a line {@code name=value} for each header, sorted by name. */
  public String format() {
    return lines;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Headers headers && lines.equals(headers.lines);
  }

  @Override
  public int hashCode() {
    return lines.hashCode();
  }

  @Override
  public String toString() {
    return toMap().toString();
  }
}

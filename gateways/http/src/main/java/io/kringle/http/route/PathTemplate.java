package io.kringle.http.route;

import static io.kringle.http.route.ProblemException.badRequest;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The URL path pattern of an HTTP route. An example is {@code /v1/topics/{topic}/anycast}. A
 * segment in braces is a variable and matches any segment. {@code {key...}} must come last, and
 * matches the rest of the path including its slashes. The first variable may declare the {@link
 * Scope} in which a token must permit its value, as in {@code {queue:NAME}} or {@code
 * {key...:KEY}}.
 */
public final class PathTemplate {
  /** The suffix of a variable that matches the rest of the path. */
  public static final String REST = "...}";

  private static final Pattern SCOPED = Pattern.compile("^([^{]*\\{[^}:]+):(KEY|TOPIC|NAME)}");

  private final String text;
  private final Optional<Scope> scope;
  private final List<String> segments;
  private final List<Integer> variables = new ArrayList<>();

  /**
   * Parses a template.
   *
   * @throws IllegalArgumentException if it is malformed
   */
  public PathTemplate(String template) {
    Matcher scoped = SCOPED.matcher(template);
    scope = scoped.find() ? Optional.of(Scope.valueOf(scoped.group(2))) : Optional.empty();
    text = scoped.replaceFirst("$1}");
    int rest = text.indexOf(REST);
    if (!text.startsWith("/")
        || text.matches(".*\\{[^}]*:.*")
        || (rest >= 0 && rest + REST.length() != text.length())) {
      throw new IllegalArgumentException("'" + template + "' is not a path template");
    }

    segments = List.of(text.substring(1).split("/", -1));
    for (int at = 0; at < segments.size(); at++) {
      if (isVariable(segments.get(at))) {
        variables.add(at);
      }
    }
  }

  public static boolean isVariable(String segment) {
    return segment.startsWith("{");
  }

  public static boolean isRest(String segment) {
    return segment.endsWith(REST);
  }

  public List<String> segments() {
    return segments;
  }

  Optional<Scope> scope() {
    return scope;
  }

  /** Whether a matching path ends with a slash where the variable for its rest begins. */
  boolean hasEmptyRest(RequestPath path) {
    int last = segments.size() - 1;
    return isRest(segments.get(last)) && path.rest(last).isEmpty();
  }

  int variableCount() {
    return variables.size();
  }

  /**
   * Returns the decoded value of a variable in a matching path; rejects an empty value with 400.
   */
  public String variable(int number, RequestPath path) {
    int at = variables.get(number);
    String segment = segments.get(at);
    String value = isRest(segment) ? path.rest(at) : path.segment(at);
    if (value.isEmpty()) {
      throw badRequest(segment + " must not be empty in " + text);
    }
    return value;
  }

  @Override
  public String toString() {
    return text;
  }
}

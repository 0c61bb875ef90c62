package io.kringle.http;

import static java.util.function.Predicate.not;
import static java.util.stream.Collectors.joining;

import io.kringle.http.route.PathTemplate;
import io.kringle.http.route.RequestPath;
import io.kringle.http.route.Route;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A trie of route paths, with one segment per level. The children of a node are either literal
 * segments or one variable, never both, so a path matches at most one node, with one lookup per
 * segment.
 */
final class PathTree {

  private final String segment;

  private final Map<String, PathTree> literals = new TreeMap<>();
  private @Nullable PathTree variable;
  private final List<Route> routes = new ArrayList<>();

  PathTree(String segment) {
    this.segment = segment;
  }

  /** Throws {@link IllegalArgumentException} if a request could also match an earlier route. */
  void add(Route route) {
    PathTree node = this;
    for (String next : route.path().segments()) {
      node = node.grow(next, route);
    }
    for (Route other : node.routes) {
      require(!other.method().equals(route.method()), route, other.path().toString());
    }
    node.routes.add(route);
  }

  private PathTree grow(String next, Route route) {
    if (!PathTemplate.isVariable(next)) {
      require(variable == null, route, "a route that has a path variable in place of " + next);
      return literals.computeIfAbsent(next, PathTree::new);
    }
    PathTree below = variable == null ? new PathTree(next) : variable;
    require(
        literals.isEmpty() && below.segment.equals(next),
        route,
        "a route that has a different path segment in place of " + next);
    variable = below;
    return below;
  }

  private static void require(boolean isUnambiguous, Route route, String other) {
    if (!isUnambiguous) {
      throw new IllegalArgumentException(
          route.method().name() + " " + route.path() + " is ambiguous: it conflicts with " + other);
    }
  }

  List<Route> find(RequestPath path) {
    PathTree node = this;
    for (int at = 0; at < path.size() && !PathTemplate.isRest(node.segment); at++) {
      @Nullable PathTree next = node.below(path.segment(at));
      if (next == null) {
        return List.of();
      }
      node = next;
    }
    return node.routes;
  }

  private @Nullable PathTree below(String next) {
    return variable == null ? literals.get(next) : variable;
  }

  /** Suggests the closest valid paths for a path without routes. */
  String hint(RequestPath path) {
    PathTree node = this;
    int depth = 0;
    @Nullable PathTree next = node.below(path.segment(depth));
    while (depth < path.size() && next != null) {
      node = next;
      depth++;
      next = node.below(path.segment(depth));
    }
    String expected = node.expected(path.first(depth), path.segment(depth));
    return depth < path.size() && PathTemplate.isVariable(node.segment)
        ? "a slash in " + node.segment + " must be written as %2F; " + expected
        : expected;
  }

  /** Describes the segments that may follow {@code prefix}, in place of {@code actual}. */
  private String expected(String prefix, String actual) {
    if (variable != null) {
      String name = variable.segment.replace(PathTemplate.REST, "}");
      return "expected " + name + " after " + prefix + "/";
    }
    if (literals.isEmpty()) {
      return "the URL path must end after " + prefix;
    }
    List<String> similar = similar(actual, literals.keySet());
    if (!similar.isEmpty()) {
      return "did you mean " + prefix + "/" + String.join(" or ", similar) + "?";
    }
    // The empty segment, of the route "/", is no useful suggestion.
    String known = literals.keySet().stream().filter(not(String::isEmpty)).collect(joining(", "));
    return "expected " + (literals.size() > 1 ? "one of " : "") + known + " after " + prefix + "/";
  }

  /** Returns the known segments that share the longest prefix with a misspelt segment. */
  private static List<String> similar(String misspelt, Collection<String> known) {
    for (int length = misspelt.length(); length > 0; length--) {
      String beginning = misspelt.substring(0, length);
      List<String> similar = known.stream().filter(one -> one.startsWith(beginning)).toList();
      if (!similar.isEmpty()) {
        return similar;
      }
    }
    return List.of();
  }
}

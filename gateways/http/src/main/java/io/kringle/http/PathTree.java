package io.kringle.http;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The paths of all routes, one segment a level. Below each node of the tree there are either
 * literal segments or one name, never both. So a path leads to one node at most, in one look-up for
 * each segment.
 */
final class PathTree {
  /** As templates write it. */
  private final String segment;

  private final Map<String, PathTree> literals = new TreeMap<>();
  private @Nullable PathTree name;
  private final List<Route> routes = new ArrayList<>();

  /** A tree without routes. */
  PathTree() {
    this("");
  }

  private PathTree(String segment) {
    this.segment = segment;
  }

  /**
   * Adds a route.
   *
   * @throws IllegalArgumentException if a request could be for this route and for one before
   */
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
    if (!PathTemplate.isName(next)) {
      require(name == null, route, "a name in the place of " + next);
      return literals.computeIfAbsent(next, segment -> new PathTree(segment));
    }
    PathTree below = name == null ? new PathTree(next) : name;
    require(literals.isEmpty() && below.segment.equals(next), route, "another for " + next);
    name = below;
    return below;
  }

  private static void require(boolean isUnambiguous, Route route, String other) {
    if (!isUnambiguous) {
      throw new IllegalArgumentException(
          route.method().name() + " " + route.path() + " is ambiguous: there is " + other);
    }
  }

  /** The routes of a path, one for each method; none if no template matches it. */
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
    return name == null ? literals.get(next) : name;
  }

  /** What is missing or wrong in a path without routes: the nearest paths that have some. */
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
    return depth < path.size() && PathTemplate.isName(node.segment)
        ? "a slash in " + node.segment + " is written as %2F; " + expected
        : expected;
  }

  /**
   * What may follow this node.
   *
   * @param prefix the path up to here
   * @param actual the segment that does follow; empty if there is none
   */
  private String expected(String prefix, String actual) {
    if (name != null) {
      return "expected " + name.segment.replace(PathTemplate.REST, "}") + " after " + prefix + "/";
    }
    if (literals.isEmpty()) {
      return "nothing follows " + prefix;
    }
    List<String> alike = alike(actual, literals.keySet());
    if (!alike.isEmpty()) {
      return "did you mean " + prefix + "/" + String.join(" or ", alike) + "?";
    }
    String known = String.join(", ", literals.keySet());
    return "expected " + (literals.size() > 1 ? "one of " : "") + known + " after " + prefix + "/";
  }

  /** Those that have the longest beginning in common with a misspelt segment, if any has one. */
  private static List<String> alike(String misspelt, Collection<String> known) {
    for (int length = misspelt.length(); length > 0; length--) {
      String beginning = misspelt.substring(0, length);
      List<String> alike = known.stream().filter(one -> one.startsWith(beginning)).toList();
      if (!alike.isEmpty()) {
        return alike;
      }
    }
    return List.of();
  }
}

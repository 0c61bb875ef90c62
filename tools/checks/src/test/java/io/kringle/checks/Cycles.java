package io.kringle.checks;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The cycles in what classes depend on: sets in which each reaches each other. Classes count as
 * their outermost ones.
 */
final class Cycles {
  private final Map<String, Set<String>> graph;

  private Cycles(Map<String, Set<String>> graph) {
    this.graph = graph;
  }

  private static Map<String, Set<String>> graph(
      JavaClasses classes, Function<JavaClass, String> name) {
    Map<String, Set<String>> graph = new TreeMap<>();
    for (JavaClass each : classes) {
      Set<String> known =
          graph.computeIfAbsent(name.apply(outermost(each)), key -> new TreeSet<>());
      for (Dependency dependency : each.getDirectDependenciesFromSelf()) {
        JavaClass target = outermost(dependency.getTargetClass());
        if (classes.contain(target.getName())) {
          known.add(name.apply(target));
        }
      }
      for (String subclass : permittedBy(each)) {
        if (classes.contain(subclass)) {
          known.add(name.apply(outermost(classes.get(subclass))));
        }
      }
    }
    return graph;
  }

  /** A sealed type names its subclasses. ArchUnit does not count this as a dependency. */
  private static List<String> permittedBy(JavaClass type) {
    Class<?> loaded = type.reflect();
    return loaded.isSealed()
        ? Stream.of(loaded.getPermittedSubclasses()).map(Class::getName).toList()
        : List.of();
  }

  /** Between the packages of these classes. */
  static List<Set<String>> ofPackages(JavaClasses classes) {
    return in(graph(classes, JavaClass::getPackageName));
  }

  /** Between these classes. */
  static List<Set<String>> ofClasses(JavaClasses classes) {
    return in(graph(classes, JavaClass::getName));
  }

  /** In a graph that is given as the targets of each name. */
  static List<Set<String>> in(Map<String, Set<String>> graph) {
    return new Cycles(graph).all();
  }

  private static JavaClass outermost(JavaClass inner) {
    JavaClass found = inner;
    while (found.getEnclosingClass().isPresent()) {
      found = found.getEnclosingClass().get();
    }
    return found;
  }

  /** Two walks, after Kosaraju: the second, against the arrows, stays within one cycle. */
  private List<Set<String>> all() {
    Deque<String> finished = new ArrayDeque<>();
    Set<String> seen = new HashSet<>();
    for (String start : graph.keySet()) {
      walk(start, graph, seen, finished);
    }
    Map<String, Set<String>> reversed = new HashMap<>();
    graph.forEach((from, targets) ->
        targets.forEach(to -> reversed.computeIfAbsent(to, key -> new TreeSet<>()).add(from)));
    List<Set<String>> cycles = new ArrayList<>();
    seen.clear();
    for (String start : finished) {
      Deque<String> members = new ArrayDeque<>();
      walk(start, reversed, seen, members);
      if (members.size() > 1) {
        cycles.add(new TreeSet<>(members));
      }
    }
    return cycles;
  }

  /** Puts each that is met before those that were met on the way from it. */
  private static void walk(
      String at, Map<String, Set<String>> arrows, Set<String> seen, Deque<String> finished) {
    if (seen.add(at)) {
      arrows.getOrDefault(at, Set.of()).forEach(next -> walk(next, arrows, seen, finished));
      finished.push(at);
    }
  }
}

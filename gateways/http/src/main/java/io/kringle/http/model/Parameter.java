package io.kringle.http.model;

import java.util.Collection;
import java.util.List;

/**
 * The name and type of a value in the query, headers or path of an HTTP request.
 *
 * @param choices the permitted values; empty if every value of the type is permitted
 */
public record Parameter(String name, Type type, List<String> choices, boolean isRequired) {
  /** The syntax of a value. */
  public enum Type {
    TEXT,
    FLAG,
    INTEGER,
    DECIMAL,
    DURATION,
    INSTANT
  }

  private Parameter(String name, Type type) {
    this(name, type, List.of(), false);
  }

  public static Parameter text(String name) {
    return new Parameter(name, Type.TEXT);
  }

  public static Parameter flag(String name) {
    return new Parameter(name, Type.FLAG);
  }

  public static Parameter integer(String name) {
    return new Parameter(name, Type.INTEGER);
  }

  public static Parameter decimal(String name) {
    return new Parameter(name, Type.DECIMAL);
  }

  public static Parameter duration(String name) {
    return new Parameter(name, Type.DURATION);
  }

  public static Parameter instant(String name) {
    return new Parameter(name, Type.INSTANT);
  }

  public static Parameter choice(String name, Collection<String> choices) {
    return new Parameter(name, Type.TEXT, choices.stream().sorted().toList(), false);
  }

  /** Returns a copy that is documented as mandatory. The handler must check that it is present. */
  public Parameter required() {
    return new Parameter(name, type, choices, true);
  }
}

package io.kringle.cli.client;

import java.util.Optional;

/** The query of a path, which grows. */
public final class Query {
  private final StringBuilder text = new StringBuilder();

  /** Adds a parameter, if it has a value. */
  public void add(String name, Optional<?> value) {
    value.ifPresent(
        given ->
            text.append(text.isEmpty() ? '?' : '&')
                .append(name)
                .append('=')
                .append(NodeClient.segment(String.valueOf(given))));
  }

  @Override
  public String toString() {
    return text.toString();
  }
}

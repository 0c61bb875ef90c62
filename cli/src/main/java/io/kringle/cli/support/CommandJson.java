package io.kringle.cli.support;

import tools.jackson.databind.ObjectMapper;

/** Holds the mapper for JSON output, so that a command that prints no JSON never loads Jackson. */
public final class CommandJson {
  public static final ObjectMapper MAPPER = new ObjectMapper();

  private CommandJson() {}
}

package io.kringle.cli.support;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

/** What reads and writes JSON. A class of its own: a command that needs none does not load it. */
public final class CommandJson {
  public static final ObjectMapper MAPPER = new ObjectMapper();

  private CommandJson() {}

  public static byte[] bytes(JsonNode json) {
    try {
      return MAPPER.writeValueAsBytes(json);
    } catch (JsonProcessingException impossible) {
      throw new AssertionError("a tree can always be written", impossible);
    }
  }
}

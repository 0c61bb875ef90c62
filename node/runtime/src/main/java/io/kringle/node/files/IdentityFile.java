package io.kringle.node.files;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kringle.KringleException;
import io.kringle.node.spi.ApiFailures;
import io.kringle.ring.Id;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Reads and writes {@code identity.json} in a data directory. Every error is a {@link
 * KringleException} of kind {@code CANNOT_START} that names the file.
 */
final class IdentityFile {
  /** The format that this version reads and writes. */
  static final int FORMAT = 1;

  /** The records are useless without the incarnation that has made their promises. */
  static final String REMEDY =
      "restore identity.json from a copy of this directory. If the other nodes are intact, you can"
          + " instead move both it and 'records' away, and the node rejoins as a new member";

  private static final String ASIDE = "recordsGoAside";
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Path file;

  IdentityFile(Path directory) {
    file = directory.resolve("identity.json");
  }

  boolean exists() {
    return Files.exists(file);
  }

  private JsonNode json() throws IOException {
    return JSON.readTree(Files.readAllBytes(file));
  }

  /** Returns whether the records belong to an earlier incarnation and have to be moved aside. */
  boolean saysRecordsGoAside() {
    try {
      return json().path(ASIDE).asBoolean();
    } catch (IOException unreadable) {
      throw NodeFiles.failure("cannot read " + file, unreadable);
    }
  }

  Identity read() {
    try {
      JsonNode json = json();
      if (!json.has("format")) {
        throw ApiFailures.cannotStart(file + " is corrupt: " + REMEDY);
      }
      int format = json.path("format").asInt();
      if (format != FORMAT) {
        throw ApiFailures.cannotStart(
            file + " has format " + format + "; this version reads format " + FORMAT);
      }
      JsonNode incarnation = json.path("incarnation");
      if (!incarnation.isIntegralNumber()) {
        throw ApiFailures.cannotStart(
            "cannot read " + file + ": the field 'incarnation' is missing or is not an integer");
      }
      Optional<Id> ringId =
          Optional.ofNullable(json.get("ringId")).map(node -> Id.ofHex(node.asText()));
      return new Identity(Id.ofHex(json.path("id").asText()), incarnation.asLong(), ringId);
    } catch (JsonProcessingException | IllegalArgumentException corrupt) {
      throw ApiFailures.cannotStart(file + " is corrupt: " + REMEDY, corrupt);
    } catch (IOException unreadable) {
      throw NodeFiles.failure("cannot read " + file, unreadable);
    }
  }

  /**
   * Writes the identity.
   *
   * @param recordsGoAside whether the records belong to an earlier incarnation and have to be moved
   *     aside
   */
  void write(Identity identity, boolean recordsGoAside) {
    ObjectNode json = JSON.createObjectNode();
    json.put("format", FORMAT)
        .put("id", identity.id().toString())
        .put("incarnation", identity.incarnation());
    identity.ringId().ifPresent(ring -> json.put("ringId", ring.toString()));
    if (recordsGoAside) {
      json.put(ASIDE, true);
    }
    NodeFiles.write(file, json.toPrettyString());
  }
}

package io.kringle.node.files;

import io.kringle.KringleException;
import io.kringle.node.config.Release;
import io.kringle.node.spi.ApiFailures;
import io.kringle.ring.Id;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalInt;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads and writes {@code identity.json} in a data directory. Every error is a {@link
 * KringleException} of kind {@code CANNOT_START} that names the file.
 */
final class IdentityFile {
  /** The records are useless without the incarnation that has made their promises. */
  static final String REMEDY =
      "restore identity.json from a copy of this directory. If the other nodes are intact, you can"
          + " instead move both it and 'records' away, and the node rejoins as a new member";

  private static final String ASIDE = "recordsGoAside";
  private static final String UPGRADED_FROM = "upgradedFrom";
  private static final String UPGRADING = "upgrading";
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Path file;

  IdentityFile(Path directory) {
    file = directory.resolve("identity.json");
  }

  boolean exists() {
    return Files.exists(file);
  }

  boolean isReadable() {
    return Files.isRegularFile(file) && Files.isReadable(file);
  }

  private JsonNode json() throws IOException {
    return JSON.readTree(Files.readAllBytes(file));
  }

  /** Returns whether the records belong to an earlier incarnation and have to be moved aside. */
  boolean saysRecordsGoAside() {
    try {
      return json().path(ASIDE).asBoolean();
    } catch (JacksonException corrupt) {
      throw ApiFailures.cannotStart(file + " is corrupt: " + REMEDY, corrupt);
    } catch (IOException unreadable) {
      throw NodeFiles.failure("cannot read " + file, unreadable);
    }
  }

  /** Reads the format, and refuses one that this version does not know. */
  FormatMarker marker() {
    try {
      JsonNode json = json();
      if (!json.path("format").isInt()) {
        throw ApiFailures.cannotStart(file + " is corrupt: " + REMEDY);
      }
      int format = json.path("format").intValue();
      if (format < 1 || format > Release.FORMAT) {
        throw ApiFailures.cannotStart(file + " has " + Release.unknownFormat(format));
      }
      JsonNode from = json.path(UPGRADED_FROM);
      return new FormatMarker(
          format,
          from.isInt() ? OptionalInt.of(from.intValue()) : OptionalInt.empty(),
          from.isInt() && json.path(UPGRADING).asBoolean());
    } catch (JacksonException corrupt) {
      throw ApiFailures.cannotStart(file + " is corrupt: " + REMEDY, corrupt);
    } catch (IOException unreadable) {
      throw NodeFiles.failure("cannot read " + file, unreadable);
    }
  }

  Identity read() {
    try {
      JsonNode json = json();
      JsonNode incarnation = json.path("incarnation");
      if (!incarnation.isIntegralNumber()) {
        throw ApiFailures.cannotStart(
            "cannot read " + file + ": the field 'incarnation' is missing or is not an integer");
      }
      Optional<Id> ringId =
          Optional.ofNullable(json.get("ringId")).map(node -> Id.ofHex(node.asString()));
      return new Identity(Id.ofHex(json.path("id").asString()), incarnation.asLong(), ringId);
    } catch (JacksonException | IllegalArgumentException corrupt) {
      throw ApiFailures.cannotStart(file + " is corrupt: " + REMEDY, corrupt);
    } catch (IOException unreadable) {
      throw NodeFiles.failure("cannot read " + file, unreadable);
    }
  }

  /**
   * Writes the identity, and keeps the marker.
   *
   * @param recordsGoAside whether the records belong to an earlier incarnation and have to be moved
   *     aside
   */
  void write(Identity identity, boolean recordsGoAside) {
    write(identity, exists() ? marker() : FormatMarker.NEW, recordsGoAside);
  }

  void write(Identity identity, FormatMarker marker, boolean recordsGoAside) {
    ObjectNode json = JSON.createObjectNode();
    json.put("format", marker.format())
        .put("id", identity.id().toString())
        .put("incarnation", identity.incarnation());
    identity.ringId().ifPresent(ring -> json.put("ringId", ring.toString()));
    marker.upgradedFrom().ifPresent(format -> json.put(UPGRADED_FROM, format));
    if (marker.isUpgrading()) {
      json.put(UPGRADING, true);
    }
    if (recordsGoAside) {
      json.put(ASIDE, true);
    }
    NodeFiles.write(file, json.toPrettyString());
  }
}

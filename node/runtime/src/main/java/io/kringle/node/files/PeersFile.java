package io.kringle.node.files;

import io.kringle.common.io.AtomicFile;
import io.kringle.common.io.FileFailures;
import io.kringle.common.io.Logs;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.membership.RememberedPeers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;

/**
 * Saves a node's known peers for its next start. Errors are only logged: an unreadable file is
 * ignored, and the caller repeats a failed write. Not thread-safe, except for {@link #takeFailure}.
 */
public final class PeersFile {
  private static final Logger LOG = Logs.get(PeersFile.class);
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Path file;
  private final AtomicBoolean needsRetry = new AtomicBoolean();
  private boolean isFailing;

  public PeersFile(Path file) {
    this.file = file;
  }

  /** Reads the file; without a file there are no peers. */
  public RememberedPeers load() {
    if (!Files.exists(file)) {
      return new RememberedPeers();
    }
    try {
      List<RememberedPeers.Remembered> peers = new ArrayList<>();
      for (JsonNode peer : JSON.readTree(Files.readAllBytes(file))) {
        peers.add(read(peer));
      }
      return new RememberedPeers(peers);
    } catch (JacksonException | IllegalArgumentException corrupt) {
      LOG.warn("ignoring unreadable {}: it is corrupt, and the node will write it again", file);
    } catch (IOException unreadable) {
      LOG.warn("ignoring unreadable {}: {}", file, FileFailures.explain(unreadable));
    }
    return new RememberedPeers();
  }

  /** Replaces the content of the file. */
  public void save(List<RememberedPeers.Remembered> peers) {
    ArrayNode json = JSON.createArrayNode();
    for (RememberedPeers.Remembered peer : peers) {
      json.addObject()
          .put("id", peer.peer().id().toString())
          .put("endpoint", peer.peer().endpoint().toString())
          .put("incarnation", peer.peer().incarnation())
          .put("heat", peer.heat())
          .put("failures", peer.failures())
          .put("hoursSilent", peer.hoursSilent());
    }
    try {
      AtomicFile.write(file, JSON.writeValueAsBytes(json));
      isFailing = false;
    } catch (IOException unwritable) {
      if (!isFailing) {
        LOG.warn("cannot write {}: {}", file, FileFailures.explain(unwritable));
      }
      isFailing = true;
    }
    needsRetry.set(isFailing);
  }

  /** Returns whether the last write has failed, once for each such write. */
  public boolean takeFailure() {
    return needsRetry.getAndSet(false);
  }

  private static RememberedPeers.Remembered read(JsonNode json) {
    Peer peer =
        new Peer(
            Id.ofHex(json.path("id").asString()),
            Endpoint.parse(json.path("endpoint").asString()),
            json.path("incarnation").asLong());
    return new RememberedPeers.Remembered(
        peer,
        json.path("heat").asDouble(),
        json.path("failures").asInt(),
        json.path("hoursSilent").asInt());
  }
}

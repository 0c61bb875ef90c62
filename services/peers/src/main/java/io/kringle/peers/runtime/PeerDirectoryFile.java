package io.kringle.peers.runtime;

import io.kringle.common.io.AtomicFile;
import io.kringle.common.io.FileFailures;
import io.kringle.common.io.Logs;
import io.kringle.peers.protocol.PeerDirectory.Entry;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Stores remembered peers in a text file, which is replaced atomically. A line has the fields
 * {@code id pinned|used time endpoint incarnation address...}; the last three are absent for a peer
 * that was never reached. The entries are only hints, so a damaged line is skipped.
 */
final class PeerDirectoryFile {
  static final String NAME = "remembered-peers";

  private static final Logger LOG = Logs.get(PeerDirectoryFile.class);
  private static final int MAX_BYTES = 4 << 20;
  private static final int FIRST_ADDRESS = 5;

  private final Path file;

  PeerDirectoryFile(Path dataDirectory) {
    file = dataDirectory.resolve(NAME);
  }

  List<Entry> read() {
    List<Entry> entries = new ArrayList<>();
    try (InputStream in = Files.newInputStream(file)) {
      List<String> lines =
          new String(in.readNBytes(MAX_BYTES), StandardCharsets.UTF_8).lines().toList();
      lines.forEach(line -> parse(line.split(" ", -1)).ifPresent(entries::add));
      if (entries.size() < lines.size()) {
        LOG.warn("skipping {} damaged lines of {}", lines.size() - entries.size(), file);
      }
    } catch (NoSuchFileException absent) {
      return new ArrayList<>();
    } catch (IOException unreadable) {
      LOG.warn(
          "cannot read {}, so no peers are remembered: {}", file, FileFailures.explain(unreadable));
    }
    return entries;
  }

  private static Optional<Entry> parse(String[] fields) {
    if (fields.length < FIRST_ADDRESS && fields.length != 3) {
      return Optional.empty();
    }
    try {
      Id id = Id.ofHex(fields[0]);
      Optional<Peer> peer =
          fields.length < FIRST_ADDRESS
              ? Optional.empty()
              : Optional.of(new Peer(id, Endpoint.parse(fields[3]), Long.parseLong(fields[4])));
      List<Endpoint> addresses =
          Stream.of(fields).skip(FIRST_ADDRESS).map(Endpoint::parse).toList();
      return Optional.of(
          new Entry(id, peer, addresses, fields[1].equals("pinned"), Instant.parse(fields[2])));
    } catch (IllegalArgumentException | DateTimeException damaged) {
      return Optional.empty();
    }
  }

  void write(List<Entry> entries) throws IOException {
    StringBuilder text = new StringBuilder();
    for (Entry entry : entries) {
      text.append(entry.id()).append(entry.pinned() ? " pinned " : " used ").append(entry.used());
      // A peer chooses its endpoint, and must not be able to add fields or lines.
      Optional<Peer> peer =
          entry.peer().filter(known -> known.endpoint().unreachableReason().isEmpty());
      if (peer.isPresent()) {
        text.append(' ').append(peer.get().endpoint()).append(' ').append(peer.get().incarnation());
        entry.addresses().forEach(address -> text.append(' ').append(address));
      }
      text.append('\n');
    }
    AtomicFile.write(file, text.toString().getBytes(StandardCharsets.UTF_8));
  }
}

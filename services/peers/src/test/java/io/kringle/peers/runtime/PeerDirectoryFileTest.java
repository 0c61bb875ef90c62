package io.kringle.peers.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.peers.protocol.PeerDirectory.Entry;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PeerDirectoryFileTest {
  @Test
  void entriesSurviveDamageToOtherLines(@TempDir Path directory) throws IOException {
    Peer peer = new Peer(Id.MAX, new Endpoint("host", 1), -7);
    List<Entry> entries =
        List.of(
            new Entry(Id.ZERO, Optional.empty(), List.of(), true, Instant.EPOCH),
            new Entry(
                Id.MAX, Optional.of(peer), List.of(new Endpoint("::1", 2)), false, Instant.EPOCH));
    PeerDirectoryFile file = new PeerDirectoryFile(directory);
    assertThat(file.read()).isEmpty();

    file.write(entries);
    Path path = directory.resolve("remembered-peers");
    assertThat(Files.readAllLines(path))
        .containsExactly(
            "0".repeat(40) + " pinned 1970-01-01T00:00:00Z",
            "f".repeat(40) + " used 1970-01-01T00:00:00Z host:1 -7 [::1]:2");
    Files.write(path, new byte[] {-1, ' ', 0, ' ', -2, '\n', 'x'}, StandardOpenOption.APPEND);

    assertThat(file.read()).isEqualTo(entries);
  }
}

package io.kringle.node.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.codec.KryoCodec;
import io.kringle.node.Schemas;
import io.kringle.node.config.NodeConfig;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.protocol.NoStorage;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.membership.RememberedPeers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node keeps all that it can of damaged records, and a lone one asks its operator first. */
final class StorageOpenerTest {
  private final RememberedPeers peers = new RememberedPeers();
  @TempDir Path data;
  private DataDirectory directory;

  @BeforeEach
  void writeRecords() throws IOException {
    directory = DataDirectory.open(data, Optional.of(Id.MAX), new SplittableRandom(1));
    Files.writeString(Files.createDirectory(directory.records()).resolve("log"), "writes");
  }

  @AfterEach
  void close() {
    directory.close();
  }

  private void rememberPeer() {
    peers.reached(new Peer(Id.ZERO, new Endpoint("10.0.0.1", 7400), 1));
  }

  private StorageOpener opener(String setting, Object value) {
    Map<String, ?> settings =
        Map.of(
            "data",
            data.toString(),
            "store.engine",
            "unreadable",
            "seeds",
            List.of("10.0.0.1:7400"),
            setting,
            value);
    return new StorageOpener(
        NodeConfig.load(Optional.empty(), settings), new KryoCodec(Schemas.all()), peers);
  }

  private ArcStorage open(boolean acceptsDamage) {
    return opener("store.accept-damage", acceptsDamage).open(Optional.of(directory), Runnable::run);
  }

  @Test
  void aLoneNodeRefusesToStartAndKeepsItsFiles() {
    assertThatThrownBy(() -> open(false))
        .hasMessageContainingAll("bad checksum", "kringle.store.accept-damage");

    assertThat(directory.records().resolve("log")).hasContent("writes");
  }

  @Test
  void acceptedDamageIsRepairedAfterTheFilesAreCopied() {
    assertThat(open(true)).isInstanceOf(NoStorage.class);

    assertThat(data.resolve("records.aside-1/log")).hasContent("writes");
    assertThat(directory.records().resolve("verdict")).hasContent("TRUNCATED");
  }

  @Test
  void aRepeatedStartCopiesOnlyFilesThatHaveChanged() throws IOException {
    open(true);
    open(true);
    assertThat(data.resolve("records.aside-2")).doesNotExist();

    Files.writeString(directory.records().resolve("log"), "other writes");
    open(true);

    assertThat(data.resolve("records.aside-1/log")).hasContent("writes");
    assertThat(data.resolve("records.aside-2/log")).hasContent("other writes");
  }

  @Test
  void recordsThatCannotBeRepairedAreLost() throws IOException {
    Files.createFile(directory.records().resolve("hopeless"));

    assertThatThrownBy(() -> open(false)).hasMessageContaining("kringle.store.accept-damage");
    assertThatThrownBy(() -> open(true))
        .isInstanceOf(RecordsLostException.class)
        .hasMessageContaining("bad table");
  }

  @Test
  void aNodeWithPeersButTheOnlyReplicaRefusesToStart() {
    rememberPeer();

    assertThatThrownBy(() -> opener("replicas", 1).open(Optional.of(directory), Runnable::run))
        .hasMessageContaining("kringle.store.accept-damage");
  }

  @Test
  void aNodeWithPeersContinuesBeforeTheDamage() {
    rememberPeer();

    assertThat(open(false)).isInstanceOf(NoStorage.class);

    assertThat(data.resolve("records.aside-1/log")).hasContent("writes");
    assertThat(directory.records().resolve("verdict")).hasContent("DAMAGED");
  }

  @Test
  void aClientRefusesADirectoryWithReplicas() {
    StorageOpener client = opener("client", true);

    assertThatThrownBy(() -> client.open(Optional.of(directory), Runnable::run))
        .hasMessageContaining("holds replicas");
    directory.leftRing();
    assertThat(client.open(Optional.of(directory), Runnable::run)).isInstanceOf(NoStorage.class);
  }
}

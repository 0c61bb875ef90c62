package io.kringle.node.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.kringle.KringleException;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.membership.RememberedPeers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DataDirectoryTest {
  private static final Id RING = Id.ofKey("a ring");

  @TempDir Path temporary;

  private DataDirectory open(String name) {
    return open(name, Optional.empty());
  }

  private DataDirectory open(String name, Optional<Id> wanted) {
    return DataDirectory.open(temporary.resolve(name), wanted, new SplittableRandom(name.length()));
  }

  @Test
  void theSameDirectoryGivesTheSameIdentityAfterARestart() {
    Identity first;
    try (DataDirectory directory = open("data")) {
      directory.joinedRing(RING);
      first = directory.identity();
    }

    try (DataDirectory again = open("data")) {
      assertThat(again.identity()).isEqualTo(first);
      assertThat(again.identity().ringId()).contains(RING);
    }
  }

  @Test
  void scratchRecordsAreRemovedAtAStopAndAfterACrash() throws IOException {
    Path scratch;
    try (DataDirectory directory = open("data")) {
      scratch = directory.scratch();
      Files.writeString(Files.createDirectories(scratch).resolve("1.sst"), "secret");
    }
    assertThat(scratch).doesNotExist();

    Files.writeString(Files.createDirectories(scratch).resolve("1.sst"), "left by a crash");
    try (DataDirectory directory = open("data")) {
      assertThat(directory.records().resolveSibling("scratch")).doesNotExist();
    }
  }

  /** The permissions are simulated, because root may use every file. */
  @ParameterizedTest
  @CsvSource({"blobs, false", "blobs/0a.data, false", "records/CURRENT, true", "node.key, false"})
  void anEntryThatTheNodeCannotUseRefusesTheStart(String name, boolean isWritten)
      throws IOException {
    Path entry = Files.createDirectories(temporary.resolve(name));
    Predicate<Path> others = path -> !path.equals(entry);

    assertThatThrownBy(() -> DataDirectory.requireAccess(temporary, others, path -> true))
        .hasMessageContainingAll(entry.toString(), Files.getOwner(entry).getName(), "chown");
    Throwable readOnly =
        catchThrowable(() -> DataDirectory.requireAccess(temporary, path -> true, others));
    assertThat(readOnly != null).isEqualTo(isWritten);
  }

  @Test
  void theNodeNeedsNoAccessToLostAndFound() throws IOException {
    Path entry = Files.createDirectories(temporary.resolve("lost+found"));
    Predicate<Path> others = path -> !path.equals(entry);

    assertThatCode(() -> DataDirectory.requireAccess(temporary, others, others))
        .doesNotThrowAnyException();
  }

  @Test
  void refusesRecordsWhoseDiskIsNotMounted() throws IOException {
    open("data", Optional.empty()).close();
    Files.createSymbolicLink(temporary.resolve("data/records"), temporary.resolve("disk"));

    assertThatThrownBy(() -> open("data", Optional.empty()))
        .hasMessageContainingAll("link 'records'", "mount that disk");
  }

  @Test
  void freshDirectoryUsesConfiguredId() {
    try (DataDirectory directory = open("data", Optional.of(Id.MAX))) {
      assertThat(directory.identity().id()).isEqualTo(Id.MAX);
      assertThat(directory.identity().ringId()).isEmpty();
    }
  }

  @Test
  void rejectsConfiguredIdThatDiffersFromStoredId() {
    open("data", Optional.of(Id.MAX)).close();

    assertThatThrownBy(() -> open("data", Optional.of(Id.ZERO)))
        .isInstanceOf(KringleException.class)
        .hasMessageContaining(Id.MAX.toString())
        .hasMessageContaining(Id.ZERO.toString())
        .hasMessageContaining("remove the setting kringle.id");
  }

  @Test
  void aNodeThatHasLeftMayTakeAnotherIdUntilItJoinsAgain() {
    try (DataDirectory directory = open("data", Optional.of(Id.MAX))) {
      directory.joinedRing(RING);
      directory.servesAt(Endpoint.parse("a:7400"));
      directory.leftForGood(7);
    }

    try (DataDirectory directory = open("data", Optional.of(Id.ZERO))) {
      assertThat(directory.identity().id()).isEqualTo(Id.ZERO);
      directory.joinedRing(RING);
    }
    assertThatThrownBy(() -> open("data", Optional.of(Id.MAX)))
        .hasMessageContaining("belongs to node " + Id.ZERO);
  }

  @Test
  void aDirectoryInUseIsRefusedAndFreeAgainAfterwards() {
    try (DataDirectory directory = open("data")) {
      assertThatThrownBy(() -> open("data"))
          .hasMessageContaining("in use")
          .hasMessageContaining(temporary.resolve("data").toString());
      assertThat(directory.identity()).isNotNull();
    }
    open("data").close();
  }

  @Test
  @Tag("integration")
  void refusesDirectoryLockedByAnotherProcess() throws IOException, InterruptedException {
    Path path = temporary.resolve("data");
    Process holder = startHolder(path);
    try {
      assertThat(holder.inputReader().readLine()).isEqualTo("held");
      assertThatThrownBy(() -> open("data")).hasMessageContaining("in use");
    } finally {
      holder.destroyForcibly().waitFor();
    }
    open("data").close();
  }

  @Test
  @Tag("integration")
  void refusedSecondNodeLeavesTheLockOfTheFirst() throws IOException, InterruptedException {
    try (DataDirectory _ = open("data")) {
      assertThatThrownBy(() -> open("data")).hasMessageContaining("in use");
      Process other = startHolder(temporary.resolve("data"));
      try {
        assertThat(other.inputReader().readLine()).isNotEqualTo("held");
      } finally {
        other.destroyForcibly().waitFor();
      }
    }
    open("data").close();
  }

  private static Process startHolder(Path path) throws IOException {
    return new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-cp",
            System.getProperty("java.class.path"),
            Holder.class.getName(),
            path.toString())
        .redirectError(ProcessBuilder.Redirect.INHERIT)
        .start();
  }

  /** Holds a directory until its input ends. */
  static final class Holder {
    public static void main(String[] arguments) throws IOException {
      DataDirectory.open(Path.of(arguments[0]), Optional.empty(), new SplittableRandom(1));
      System.out.println("held");
      System.in.read();
    }
  }

  @Test
  void anUnreadableIdentityRefusesToStart() throws IOException {
    open("data").close();
    Files.writeString(temporary.resolve("data/identity.json"), "{\"format\":1,\"id\":\"12\"");

    assertThatThrownBy(() -> open("data"))
        .isInstanceOf(KringleException.class)
        .hasMessageContainingAll("identity.json is corrupt", "rejoins as a new member")
        .satisfies(thrown -> assertThat(thrown.getMessage()).doesNotContain("\n"));
  }

  @Test
  void refusesNewerFormatWithoutModifyingIt() throws IOException {
    open("data").close();
    Path file = temporary.resolve("data/identity.json");
    Files.writeString(file, "{\"format\":99}");

    assertThatThrownBy(() -> open("data")).hasMessageContaining("format 99");
    assertThat(Files.readString(file)).isEqualTo("{\"format\":99}");
  }

  @Test
  void refusesRecordsWithoutIdentityFile() throws IOException {
    Files.createDirectories(temporary.resolve("data/records"));

    assertThatThrownBy(() -> open("data")).hasMessageContaining("records, but identity");
  }

  @ParameterizedTest
  @CsvSource({"scratch", "www"})
  void refusesDirectoryOfAnotherProgramWithoutChangingIt(String name) throws IOException {
    Path foreign = Files.createDirectories(temporary.resolve("srv").resolve(name));
    Path file = Files.writeString(foreign.resolve("notes"), "precious");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));

    assertThatThrownBy(() -> open("srv").close())
        .hasMessageContainingAll("'" + name + "'", "a directory of its own");

    assertThat(file).hasContent("precious");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-r--r--");
    assertThat(temporary.resolve("srv").toFile().list()).containsExactly(name);
  }

  @ParameterizedTest
  @CsvSource({"kringle.conf", "blobs/0a.data", "records.aside-1/CURRENT", "lost+found/1"})
  void newNodeAcceptsSettingsAndFilesOfAnEarlierNode(String name) throws IOException {
    Path file = temporary.resolve("data").resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, "kept");

    open("data").close();

    assertThat(file).hasContent("kept");
  }

  @Test
  void errorNamesUnwritablePath() throws IOException {
    Files.writeString(temporary.resolve("file"), "not a directory");

    assertThatThrownBy(() -> open("file/data"))
        .isInstanceOf(KringleException.class)
        .hasMessageContaining(temporary.resolve("file/data").toString());
  }

  @Test
  void rememberedPeersAreSavedAndLoaded() {
    RememberedPeers peers = new RememberedPeers();
    Peer peer = new Peer(Id.MAX, new Endpoint("::1", 7400), -5);
    peers.reached(peer);
    PeersFile file = new PeersFile(temporary.resolve("peers.json"));

    file.save(peers.snapshot());

    assertThat(file.load().snapshot()).isEqualTo(peers.snapshot());
    assertThat(file.load().find(Id.MAX)).contains(peer);
  }

  @Test
  void corruptPeersFileLoadsAsEmpty() throws IOException {
    Path path = temporary.resolve("peers.json");
    Files.writeString(path, "[{\"id\":\"zz\"}");

    assertThat(new PeersFile(path).load().size()).isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "🥨, UTF-8, beyond U+FFFF",
    "ü, ANSI_X3.4-1968, UTF-8 locale",
    "ü, ISO-8859-1, LC_ALL"
  })
  void rejectsPathThatStorageEngineWouldMisencode(String name, String encoding, String reason) {
    assertThatThrownBy(() -> DataDirectory.requireNameable("data/" + name, encoding))
        .isInstanceOf(KringleException.class)
        .hasMessageContaining(name)
        .hasMessageContaining(reason);
  }

  @Test
  void acceptsPathsRepresentableInPlatformEncoding() {
    assertThatCode(() -> DataDirectory.requireNameable("dätä", "UTF-8")).doesNotThrowAnyException();
    assertThatCode(() -> DataDirectory.requireNameable("data", "US-ASCII"))
        .doesNotThrowAnyException();
  }

  @Test
  void aMoveKeepsTheRingAndThePeersButNoRecords(@TempDir Path path) throws IOException {
    Id target = Id.ofKey("target");
    SplittableRandom seeded = new SplittableRandom(1);
    Identity before;
    try (DataDirectory directory = DataDirectory.open(path, Optional.empty(), seeded)) {
      directory.joinedRing(Id.MAX);
      before = directory.identity();
      Files.createDirectory(directory.records());
      Files.writeString(directory.peers(), "[]");
      directory.move(target, seeded);
    }

    try (DataDirectory directory = DataDirectory.open(path, Optional.empty(), seeded)) {
      assertThat(directory.identity().id()).isEqualTo(target);
      assertThat(directory.identity().incarnation()).isNotEqualTo(before.incarnation());
      assertThat(directory.identity().ringId()).contains(Id.MAX);
      assertThat(directory.records()).doesNotExist();
      assertThat(directory.peers()).exists();
    }
  }
}

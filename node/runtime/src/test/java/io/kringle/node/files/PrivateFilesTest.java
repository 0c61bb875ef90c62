package io.kringle.node.files;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.kringle.Kringle;
import io.kringle.common.io.Logs;
import io.kringle.ring.membership.RememberedPeers;
import io.kringle.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

@Isolated("it reads the log")
@Tag("integration")
class PrivateFilesTest {
  @TempDir Path temporary;

  private Path data() {
    return temporary.resolve("some").resolve("data");
  }

  private DataDirectory open() {
    return DataDirectory.open(data(), Optional.empty(), new SplittableRandom(1));
  }

  private static String mode(Path path) {
    try {
      return PosixFilePermissions.toString(
          Files.getPosixFilePermissions(path, LinkOption.NOFOLLOW_LINKS));
    } catch (IOException unreadable) {
      throw new AssertionError(unreadable);
    }
  }

  private static void setMode(Path path, String mode) throws IOException {
    Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(mode));
  }

  private static void assertPrivate(Path directory) throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      assertThat(all)
          .allSatisfy(each ->
              assertThat(mode(each))
                  .as("%s", each)
                  .isEqualTo(Files.isDirectory(each) ? "rwx------" : "rw-------"));
    }
  }

  @Test
  void newDirectoryAndFilesAreOwnerOnly() throws IOException {
    try (DataDirectory directory = open()) {
      new PeersFile(directory.peers()).save(new RememberedPeers().snapshot());
      assertThat(data().resolve("lock")).exists();
      assertThat(data().resolve("identity.json")).exists();
      assertThat(data().resolve("peers.json")).exists();
      assertPrivate(data());
    }
  }

  @Test
  void tightensLoosePermissionsAndLogsWarning() throws IOException {
    open().close();
    Path log = Files.createDirectories(data().resolve("records")).resolve("000004.log");
    Files.write(log, new byte[] {1});
    setMode(log, "rw-r-----");
    setMode(data(), "rwxr-xr-x");
    setMode(data().resolve("records"), "rwx------");

    List<String> told = logged(() -> open().close());

    assertPrivate(data());
    assertThat(told)
        .singleElement()
        .asString()
        .contains("had access to " + data() + " (rwxr-xr-x) and 1 more");
  }

  @Test
  void warningNamesExposedFileAndItsMode() throws IOException {
    open().close();
    setMode(data().resolve("identity.json"), "rw-r--r--");

    assertThat(logged(() -> open().close()))
        .singleElement()
        .asString()
        .contains(data().resolve("identity.json") + " (rw-r--r--)");
  }

  @Test
  void logsNothingForPrivateDirectory() {
    open().close();

    assertThat(logged(() -> open().close())).isEmpty();
  }

  @Test
  void aLinkIsNotFollowed() throws IOException {
    Path elsewhere = Files.write(temporary.resolve("elsewhere"), new byte[] {1});
    setMode(elsewhere, "rw-r--r--");
    open().close();
    Files.createSymbolicLink(data().resolve("link"), elsewhere);

    open().close();

    assertThat(mode(elsewhere)).isEqualTo("rw-r--r--");
  }

  @Test
  void tightensPermissionsOfFilesCreatedAtRuntime() throws IOException {
    try (DataDirectory directory = open()) {
      Path table = Files.createDirectories(directory.records()).resolve("000007.sst");
      Files.write(table, new byte[] {1});
      setMode(table, "rw-r--r--");

      directory.closeNewFiles();

      assertPrivate(data());
    }
  }

  @Test
  void theRegularCheckDoesNotVisitTheFilesOfBlobs() throws IOException {
    try (DataDirectory directory = open()) {
      Path blob = Files.createDirectories(data().resolve("blobs")).resolve("0a.data");
      Files.write(blob, new byte[] {1});
      setMode(blob, "rw-r--r--");

      directory.closeNewFiles();

      assertThat(mode(blob)).isEqualTo("rw-r--r--");
    }
  }

  @Test
  void storageEngineFilesBecomeOwnerOnly() {
    try (Kringle node = Kringle.builder().data(data()).startAndWait()) {
      Await.join(node.locate("key"));
      assertThat(data().resolve("records").resolve("CURRENT")).exists();
      Await.await().untilAsserted(() -> assertPrivate(data()));
    }
  }

  private static List<String> logged(Runnable action) {
    Logger logger = (Logger) LoggerFactory.getLogger(DataDirectory.class);
    ListAppender<ILoggingEvent> appender = new ListAppender<>();
    appender.start();
    Logs.flush();
    logger.addAppender(appender);
    try {
      action.run();
    } finally {
      Logs.flush();
      logger.detachAppender(appender);
    }
    return appender.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
  }
}

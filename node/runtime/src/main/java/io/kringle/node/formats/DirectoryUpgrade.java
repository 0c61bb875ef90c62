package io.kringle.node.formats;

import io.kringle.KringleException;
import io.kringle.codec.KryoCodec;
import io.kringle.common.io.FileFailures;
import io.kringle.common.io.Logs;
import io.kringle.node.Schemas;
import io.kringle.node.config.NodeConfig;
import io.kringle.node.config.Release;
import io.kringle.node.files.BlockingStorage;
import io.kringle.node.files.DataDirectory;
import io.kringle.node.files.FormatMarker;
import io.kringle.node.spi.ApiFailures;
import io.kringle.replication.ArcStorage;
import io.kringle.storage.StorageProvider;
import io.kringle.transport.tcp.handshake.Handshake;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Brings a data directory to the current format, before the node reads it.
 *
 * <p>Invariants: nothing is written until all records are known to be convertible. The marker then
 * names the current format before the first record changes, so that no earlier version opens a
 * directory that is half converted.
 */
public final class DirectoryUpgrade {
  private static final Logger LOG = Logs.get(DirectoryUpgrade.class);
  private static final int BATCH_BYTES = 1 << 20;
  private static final int FIRST_LABELLED_FORMAT = 3;

  private final NodeConfig config;
  private final DataDirectory directory;

  private DirectoryUpgrade(NodeConfig config, DataDirectory directory) {
    this.config = config;
    this.directory = directory;
  }

  /**
   * Upgrades a directory, or continues an upgrade that was interrupted.
   *
   * @throws KringleException of kind {@code CANNOT_START} if the directory has no known format, or
   *     its disk fails
   */
  public static void run(NodeConfig config, DataDirectory directory) {
    try {
      new DirectoryUpgrade(config, directory).run();
    } catch (UnknownFormatException unknown) {
      throw ApiFailures.cannotStart(
          "the data directory %s %s. Nothing was changed"
              .formatted(directory.path(), unknown.getMessage()));
    } catch (IOException failed) {
      throw failure(directory, failed);
    } catch (UncheckedIOException failed) {
      throw failure(directory, Objects.requireNonNull(failed.getCause()));
    }
  }

  private static KringleException failure(DataDirectory directory, IOException cause) {
    return ApiFailures.cannotStart(
        "cannot upgrade the data directory %s to format %d: %s. Nothing is lost, and the next start continues"
            .formatted(directory.path(), Release.FORMAT, FileFailures.explain(cause)),
        cause);
  }

  /**
   * Returns the oldest protocol version that this node's peers may speak. Builds of formats 1 and 2
   * greet alike, and would misread each other; in a ring that had format 1, they have format 1.
   */
  public static int minProtocolVersion(Optional<DataDirectory> directory) {
    boolean hadFormat1 =
        directory.filter(it -> it.marker().upgradedFrom().equals(OptionalInt.of(1))).isPresent();
    return hadFormat1 ? 2 : Handshake.MIN_VERSION;
  }

  private void run() throws IOException {
    FormatMarker marker = directory.marker();
    OptionalInt ofRecords = directory.formatOfRecords();
    boolean isRelabelling = marker.isUpgrading() && ofRecords.orElse(0) <= Release.FORMAT;
    if (ofRecords.isPresent() && ofRecords.getAsInt() != marker.format() && !isRelabelling) {
      throw mixed(marker, "format " + ofRecords.getAsInt());
    }
    if (!marker.isUpgrading() && ofRecords.isPresent() && marker.format() == Release.FORMAT) {
      return;
    }
    boolean isEmpty = !directory.holdsRecords() || !hasFiles(directory.records());
    if (isEmpty && isEarlierMember(marker) && config.persistsRecords()) {
      // A new label would be wrong for the records of a disk that is mounted later.
      throw ApiFailures.cannotStart(
          ("the data directory %s was written by an earlier version, but 'records' is missing or"
                  + " empty. Mount its disk, or, if the records are lost and the other nodes are"
                  + " intact, move identity.json away, and the node rejoins as a new member")
              .formatted(directory.path()));
    }
    if (isEmpty) {
      directory.mark(marker.finished());
    } else if (ofRecords.isPresent()) {
      // Labelled records need no conversion.
      directory.mark(FormatMarker.upgradingFrom(marker.upgradedFrom().orElse(marker.format())));
      finish();
    } else if (config.persistsRecords()) {
      upgradeRecords(marker);
    }
  }

  private boolean isEarlierMember(FormatMarker marker) {
    return (marker.format() < Release.FORMAT || marker.isUpgrading())
        && directory.identity().ringId().isPresent();
  }

  private void upgradeRecords(FormatMarker marker) throws IOException {
    Optional<List<ArcStorage.Meta>> metas =
        config.storageProvider().remainingMetas(directory.records());
    if (marker.format() >= FIRST_LABELLED_FORMAT && !marker.isUpgrading()) {
      // A node labels new records before it stores any metadata in them.
      if (metas.filter(found -> !found.isEmpty()).isPresent()) {
        throw mixed(marker, "no format.txt, as in formats 1 and 2");
      }
      directory.mark(marker.finished());
      return;
    }
    if (metas.isEmpty()) {
      throw damaged("its metadata cannot be read");
    }
    Format1Migration migration = new Format1Migration(new KryoCodec(Schemas.all()), BATCH_BYTES);
    boolean isFormat1 = migration.isNeeded(metas.orElseThrow());
    if (!marker.isUpgrading()) {
      if (isFormat1 && marker.format() != 1) {
        throw mixed(marker, "format 1");
      }
      if (isFormat1 && !Format1Migration.hasBegun(metas.orElseThrow())) {
        check(migration);
      }
      directory.mark(FormatMarker.upgradingFrom(isFormat1 ? 1 : 2));
    } else {
      LOG.info("continuing the upgrade of the data directory {}", directory.path());
    }
    if (isFormat1) {
      try (BlockingStorage storage = BlockingStorage.open(config, directory.records())) {
        migration.run(storage.storage(), storage::commit);
      } finally {
        directory.closeNewFiles();
      }
    }
    finish();
  }

  private void finish() {
    directory.labelRecords();
    directory.mark(directory.marker().finished());
    LOG.info("upgraded the data directory {} to format {}", directory.path(), Release.FORMAT);
  }

  private static boolean hasFiles(Path records) throws IOException {
    try (Stream<Path> entries = Files.list(records)) {
      return entries.anyMatch(Files::isRegularFile);
    }
  }

  private void check(Format1Migration migration) throws IOException {
    LOG.info("the data directory {} has format 1: checking and upgrading it", directory.path());
    try (StorageProvider.Remains remains =
        config
            .storageProvider()
            .openRemains(directory.records())
            .orElseThrow(() -> damaged("its write-ahead log is corrupt"))) {
      migration.check(remains, remains.metas());
    } catch (UncheckedIOException unreadable) {
      throw damaged(FileFailures.explain(Objects.requireNonNull(unreadable.getCause())));
    }
  }

  /** Only the build that knows the format can tell what is left of damaged records. */
  private KringleException damaged(String damage) {
    return ApiFailures.cannotStart(
        ("the data directory %s was written by Kringle 0.6.0, and is damaged: %s. Let that version"
                + " repair it before the upgrade, or, if the other nodes are intact, move"
                + " identity.json and 'records' away, and the node rejoins as a new member")
            .formatted(directory.path(), damage));
  }

  private KringleException mixed(FormatMarker marker, String records) {
    return ApiFailures.cannotStart(
        ("the data directory %s mixes formats: identity.json states format %d, but 'records' has"
                + " %s. Take both from the same copy of the directory")
            .formatted(directory.path(), marker.format(), records));
  }
}

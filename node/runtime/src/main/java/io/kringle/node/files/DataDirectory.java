package io.kringle.node.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kringle.KringleException;
import io.kringle.common.io.AtomicFile;
import io.kringle.common.io.FileFailures;
import io.kringle.common.io.FileTrees;
import io.kringle.common.io.Logs;
import io.kringle.common.io.SyncedFiles;
import io.kringle.node.spi.ApiFailures;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.placement.EvenIds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;

/**
 * The directory in which a node keeps its identity, its known peers and its data. The directory
 * contains:
 *
 * <ul>
 *   <li>{@code identity.json}: see {@link IdentityFile}
 *   <li>{@code node.key}: see {@link NodeKeyFile}
 *   <li>{@code node.nonce}: see {@link PublicIdentity}
 *   <li>{@code node.crt}: the certificate with which a ring has admitted the node
 *   <li>{@code trusted.crt}: further ring keys that the node trusts during a rotation
 *   <li>{@code initial-tokens.jsonl}: tokens that the node has yet to store in its ring
 *   <li>{@code revoked.txt}: see {@link RevocationFile}
 *   <li>{@code left.txt}: see {@link LeftMarker}
 *   <li>{@code peers.json}: see {@link PeersFile}
 *   <li>{@code endpoint.txt}: the address of the node when it was last in its ring
 *   <li>{@code records/}: the files of the storage engine, and a {@link RecordsLabel}
 *   <li>{@code records.aside-N/}: see {@link RecordBackups}
 *   <li>{@code blobs/}: the files of blobs
 *   <li>{@code scratch/}: the records of a node that keeps none when it stops; removed when the
 *       directory is opened or closed
 *   <li>{@code lock}: locked by the process that uses the directory
 * </ul>
 *
 * <p>Only the owner may read it: see {@link PrivateFiles}. Every error is a {@link
 * KringleException} of kind {@code CANNOT_START} that names the directory.
 */
public final class DataDirectory implements AutoCloseable {
  private static final String RECORDS = "records";
  private static final String LOCK = "lock";
  private static final String SCRATCH = "scratch";
  private static final String ANOTHER_DIRECTORY =
      "kringle.data (--data) must name a writable directory, which a systemd unit must also list"
          + " in ReadWritePaths";
  private static final Logger LOG = Logs.get(DataDirectory.class);

  private final Path path;
  private final FileChannel lockFile;
  private Identity identity;

  private DataDirectory(Path path, FileChannel lockFile, Identity identity) {
    this.path = path;
    this.lockFile = lockFile;
    this.identity = identity;
  }

  /**
   * Opens or creates a directory.
   *
   * @param wanted the id that the node must have; if empty, a new directory derives the id from the
   *     node's key
   * @param random draws a new incarnation
   */
  public static DataDirectory open(Path path, Optional<Id> wanted, RandomGenerator random) {
    requireNameable(path.toString(), System.getProperty("sun.jnu.encoding", ""));
    ForeignDirectories.refuse(path);
    IdentityFile file = new IdentityFile(path);
    if (file.isReadable()) {
      // An unknown format is refused before even the lock is created.
      var _ = file.marker();
    }
    FileChannel lock = lock(path);
    try {
      delete(path.resolve(SCRATCH));
      refuseBrokenLink(path);
      requireAccess(path, Files::isReadable, Files::isWritable);
      closeToOthers(path);
      syncCopiedFiles(path);
      Identity identity;
      if (file.exists()) {
        identity = file.read();
        finishReplacing(path);
        if (file.saysRecordsGoAside()) {
          setAside(path, identity);
        }
      } else {
        refuseOrphans(path);
        identity =
            new Identity(
                wanted.orElseGet(() -> NodeKeyFile.readOrCreate(path).id()),
                random.nextLong(),
                Optional.empty());
        file.write(identity, false);
      }
      DataDirectory opened = new DataDirectory(path, lock, identity);
      if (Files.exists(opened.endpoint()) && !opened.hasJoinedRing()) {
        // The node has left its ring, so no other node counts on its id.
        wanted.ifPresent(opened::assignId);
      }
      requireSameId(path, opened.identity, wanted);
      return opened;
    } catch (RuntimeException refused) {
      closeQuietly(lock, refused);
      throw refused;
    }
  }

  /**
   * Rejects a directory name that Java and the storage engine would encode differently. The engine
   * receives modified UTF-8, which differs from UTF-8 beyond U+FFFF, while Java encodes file names
   * according to the locale.
   *
   * @param encoding Java's encoding of file names
   */
  static void requireNameable(String name, String encoding) {
    if (name.codePoints().anyMatch(point -> point > 0xFFFF)) {
      throw refusal(
          name,
          "has a character beyond U+FFFF in its name, which the storage engine cannot open;"
              + " rename it");
    }
    boolean isAscii = name.codePoints().allMatch(point -> point < 0x80);
    if (!isAscii && !encoding.equalsIgnoreCase("UTF-8")) {
      throw refusal(
          name,
          "has a name that is not ASCII, and this process has no UTF-8 locale;"
              + " set LC_ALL to one, such as C.UTF-8");
    }
  }

  private static FileChannel lock(Path path) {
    Optional<FileChannel> channel;
    if (Files.exists(path) && !Files.isDirectory(path)) {
      throw refusal(path, "is not a directory: remove the file, or choose another directory");
    }
    try {
      PrivateFiles.createDirectory(path);
      channel = LockFiles.tryLock(path.resolve(LOCK));
    } catch (FileAlreadyExistsException inTheWay) {
      throw refusal(
          path,
          "cannot be created, because %s is a file or a broken link: remove it, or choose another directory"
              .formatted(inTheWay.getFile()));
    } catch (IOException unwritable) {
      throw ApiFailures.cannotStart(
          "cannot write to the data directory %s: %s; %s"
              .formatted(path, FileFailures.explain(unwritable), ANOTHER_DIRECTORY),
          unwritable);
    }
    return channel.orElseThrow(() ->
        refusal(path, "is in use by another node: stop that node, or give each its own directory"));
  }

  /**
   * Rejects entries that the node cannot use, as after one start as root. It would otherwise find
   * them only when it needs them. Keys and settings may be read-only. So may blobs: the node
   * reports that, and serves everything else.
   */
  static void requireAccess(Path path, Predicate<Path> isReadable, Predicate<Path> isWritable) {
    try {
      requireAll(path, "read", isReadable);
      requireAll(path.resolve(RECORDS), "read and write", isReadable.and(isWritable));
    } catch (IOException | DirectoryIteratorException failed) {
      throw NodeFiles.failure("cannot use the data directory " + path, failed);
    }
  }

  /** Checks a tree, if it exists. Only its top may be a link. */
  private static void requireAll(Path top, String access, Predicate<Path> isAllowed)
      throws IOException {
    if (!isAllowed.test(top) && !Files.notExists(top)) {
      throw ApiFailures.cannotStart(
          "the node cannot %s %s, which belongs to the user %s: %s, throughout the data directory"
              .formatted(access, top, Files.getOwner(top).getName(), FileFailures.accessAdvice()));
    }
    if (Files.isDirectory(top)) {
      try (DirectoryStream<Path> children =
          Files.newDirectoryStream(top, PrivateFiles::belongsToNode)) {
        for (Path child : children) {
          if (!Files.isSymbolicLink(child)) {
            requireAll(child, access, isAllowed);
          }
        }
      }
    }
  }

  /** An operator may have just copied the key, the certificate and the settings here. */
  private static void syncCopiedFiles(Path path) {
    try {
      SyncedFiles.syncFilesIn(path, path.resolve(LOCK));
    } catch (IOException failed) {
      throw NodeFiles.failure("cannot sync the data directory " + path, failed);
    }
  }

  /** Removes the permissions of other users, with a warning. */
  private static void closeToOthers(Path path) {
    try {
      // A certificate is no secret, and most were copied there by an operator.
      List<PrivateFiles.Open> open =
          PrivateFiles.close(path).stream()
              .filter(each -> !each.path().equals(CredentialFiles.admission(path)))
              .toList();
      if (!open.isEmpty()) {
        LOG.warn(
            "other users had access to {} ({}) and {} more files of the data directory {}; the"
                + " permissions are now restricted",
            open.get(0).path(),
            open.get(0).mode(),
            open.size() - 1,
            path);
      }
    } catch (IOException notOurs) {
      LOG.warn(
          "other users have access to the data directory {}, and the node cannot restrict its"
              + " permissions: {}",
          path,
          FileFailures.explain(notOurs));
    }
  }

  /**
   * Silently restricts the new files of RocksDB, which creates them according to the umask. All
   * other files are created private, and those of blobs are too many to visit regularly.
   */
  public void closeNewFiles() {
    try {
      PrivateFiles.close(records());
      PrivateFiles.close(path.resolve(SCRATCH));
    } catch (IOException notNow) {
      LOG.debug("cannot restrict the permissions of {}: {}", path, FileFailures.explain(notNow));
    }
  }

  /**
   * Rejects records without an identity. Under a new identity they could break the promises of the
   * node that wrote them.
   */
  private static void refuseOrphans(Path path) {
    if (Files.exists(path.resolve(RECORDS))) {
      throw refusal(
          path,
          "holds records, but identity.json, which names the node that they belong to, is"
              + " missing: "
              + IdentityFile.REMEDY);
    }
  }

  private static void refuseBrokenLink(Path path) {
    Path records = path.resolve(RECORDS);
    if (Files.isSymbolicLink(records) && Files.notExists(records)) {
      throw refusal(
          path,
          "has a link 'records' whose target is missing: mount that disk, or correct the link");
    }
  }

  private static void requireSameId(Path path, Identity identity, Optional<Id> wanted) {
    if (wanted.isPresent() && !wanted.get().equals(identity.id())) {
      throw refusal(
          path,
          "belongs to node %s, not to %s: remove the setting kringle.id, or use another directory"
              .formatted(identity.id(), wanted.get()));
    }
  }

  private static KringleException refusal(Object directory, String reason) {
    return ApiFailures.cannotStart("the data directory " + directory + " " + reason);
  }

  private static void closeQuietly(FileChannel channel, RuntimeException because) {
    try {
      channel.close();
    } catch (IOException alsoFailed) {
      because.addSuppressed(alsoFailed);
    }
  }

  public Identity identity() {
    return identity;
  }

  public Path path() {
    return path;
  }

  /** Returns the format that the directory states. */
  public FormatMarker marker() {
    return new IdentityFile(path).marker();
  }

  /** Changes the format that the directory states. */
  public void mark(FormatMarker marker) {
    if (!marker.equals(marker())) {
      new IdentityFile(path).write(identity, marker, false);
    }
  }

  /** Returns the format that the records themselves state; empty if they state none. */
  public OptionalInt formatOfRecords() {
    return new RecordsLabel(records()).read();
  }

  /** Lets the records state that they have the current format. */
  public void labelRecords() {
    new RecordsLabel(records()).ensure();
  }

  /** Returns whether the node has been in a ring, and so cannot change its id. */
  boolean hasJoinedRing() {
    return identity.ringId().isPresent() || holdsRecords();
  }

  /**
   * Adopts the id in the node's certificate, unless the node has been in a ring. It then keeps its
   * position, to which it may have moved; throws if the rest of its id differs.
   */
  void admittedAs(Id id) {
    if (hasJoinedRing() ? EvenIds.haveSameKey(id, identity.id()) : id.equals(identity.id())) {
      return;
    }
    if (hasJoinedRing()) {
      throw ApiFailures.cannotStart(
          "the data directory %s belongs to node %s, but its certificate is for node %s: run 'kringle ring-key admit' again with --keep-id %s"
              .formatted(path, identity.id(), id, identity.id()));
    }
    assignId(id);
  }

  /** Changes the id of a node that is in no ring and has no replicas. */
  public void assignId(Id id) {
    store(new Identity(id, identity.incarnation(), Optional.empty()), false);
  }

  private void store(Identity changed, boolean recordsGoAside) {
    new IdentityFile(path).write(changed, recordsGoAside);
    identity = changed;
  }

  /** Persists the id of the ring. */
  public void joinedRing(Id ringId) {
    if (identity.ringId().filter(ringId::equals).isEmpty()) {
      store(identity.inRing(ringId), false);
    }
  }

  /** Stores that the node belongs to no ring, and deletes the records of the earlier one. */
  public void leftRing() {
    assignId(identity.id());
    delete(records());
  }

  /** Deletes the records and peers of a node that has left its ring permanently. */
  public void leftForGood(long newIncarnation) {
    store(new Identity(identity.id(), newIncarnation, Optional.empty()), true);
    delete(records());
    delete(peers());
    store(identity, false);
  }

  /** Gives a node without replicas another id. It keeps its ring and its peers. */
  public void move(Id target, RandomGenerator random) {
    store(new Identity(target, random.nextLong(), identity.ringId()), true);
    delete(records());
    store(identity, false);
  }

  /**
   * Makes the node a new member, and moves its records to a backup. After a crash the next start
   * finishes the move, so records are never used under another incarnation and no promise of the
   * old member is broken.
   *
   * @return the directory of the backup
   */
  public Path becomeNewMember(String reason, RandomGenerator random) {
    store(identity.withIncarnation(random.nextLong()), true);
    Path place = setAside(path, identity);
    LOG.error(
        "{}: the node starts as a new member and catches up from the others; its old records are"
            + " kept in {}",
        reason,
        place);
    return place;
  }

  /** Also finishes a move that a crash interrupted. */
  private static Path setAside(Path path, Identity identity) {
    try {
      Path records = path.resolve(RECORDS);
      Path place = Files.exists(records) ? new RecordBackups(path).move(records) : records;
      new IdentityFile(path).write(identity, false);
      return place;
    } catch (IOException failed) {
      throw NodeFiles.failure("cannot move the records of " + path + " to a backup", failed);
    }
  }

  /** Replaces the records with those that {@code writer} creates, and keeps them as a backup. */
  void replaceRecords(RecordBackups.Writer writer) throws IOException {
    new RecordBackups(path).replace(records(), writer);
  }

  private static void finishReplacing(Path path) {
    try {
      new RecordBackups(path).finishReplacing(path.resolve(RECORDS));
    } catch (IOException failed) {
      throw NodeFiles.failure("cannot replace the damaged records of " + path, failed);
    }
  }

  /** Backs up files that are about to be changed. */
  void copyAside(List<Path> files) throws IOException {
    Path place = new RecordBackups(path).copy(files);
    LOG.warn("a copy of the damaged files is kept in {}", place);
  }

  /** Returns the directory of the storage engine. */
  public Path records() {
    return path.resolve(RECORDS);
  }

  /** Returns whether there are records of an earlier start. */
  public boolean holdsRecords() {
    return Files.exists(records());
  }

  /** Returns an empty directory for records that are not kept when the node stops. */
  public Path scratch() {
    Path scratch = path.resolve(SCRATCH);
    delete(scratch);
    return scratch;
  }

  private static void delete(Path tree) {
    try {
      SyncedFiles.delete(tree);
    } catch (IOException | UncheckedIOException failed) {
      throw NodeFiles.failure("cannot empty " + tree, failed);
    }
  }

  /** Returns the address of the node when it was last in its ring; empty if it is not known. */
  public Optional<Endpoint> endpointBefore() {
    try {
      return Files.exists(endpoint())
          ? Optional.of(Endpoint.parse(Files.readString(endpoint()).strip()))
          : Optional.empty();
    } catch (IOException | IllegalArgumentException unreadable) {
      LOG.warn("ignoring unreadable {}: {}", endpoint(), FileFailures.explain(unreadable));
      return Optional.empty();
    }
  }

  /**
   * Stores the address of the node. A start from a copy of this directory then finds the original.
   */
  public void servesAt(Endpoint now) {
    if (endpointBefore().filter(now::equals).isEmpty()) {
      try {
        AtomicFile.write(endpoint(), (now + "\n").getBytes(UTF_8));
      } catch (IOException unwritable) {
        LOG.warn("cannot write {}: {}", endpoint(), FileFailures.explain(unwritable));
      }
    }
  }

  private Path endpoint() {
    return path.resolve("endpoint.txt");
  }

  /** Returns the file with the remembered peers. */
  public Path peers() {
    return path.resolve("peers.json");
  }

  /** Removes the scratch records, and unlocks the directory for another process. */
  @Override
  public void close() {
    try {
      FileTrees.delete(path.resolve(SCRATCH));
    } catch (IOException | UncheckedIOException failed) {
      LOG.warn("cannot remove {}: {}", path.resolve(SCRATCH), FileFailures.explain(failed));
    }
    try {
      lockFile.close();
    } catch (IOException failed) {
      throw new KringleException(KringleException.Kind.CLOSED, "cannot unlock " + path, failed);
    }
  }
}

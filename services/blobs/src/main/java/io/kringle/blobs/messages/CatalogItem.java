package io.kringle.blobs.messages;

import io.kringle.BlobOptions;
import io.kringle.KringleBlobs;
import io.kringle.Names;
import io.kringle.common.Bytes;
import io.kringle.common.FairShare;
import io.kringle.common.Ranges;
import io.kringle.common.access.Grant;
import io.kringle.node.spi.BlobReference;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.UnknownFields;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The stored data of the blob catalog, the index of all blobs; see {@link CatalogShards}. */
public sealed interface CatalogItem extends Message {

  /** The maximum number of blobs in one shard, so that a report on all of them fits a message. */
  int MAX_BLOBS = 10_000;

  /** The maximum number of names of one blob. */
  int MAX_NAMES = 32;

  /** Leaves room for the names that an entry lists although they have just moved on. */
  int MAX_LISTED_NAMES = 2 * MAX_NAMES;

  /** The maximum number of entries that may lag behind one name. */
  int MAX_STALE_ENTRIES = 64;

  /** The maximum number of characters of a name. */
  int MAX_NAME_LENGTH = 255;

  /** Leaves room for the silent holders whose replacements are still downloading. */
  int MAX_HOLDERS = 3 * BlobOptions.MAX_COPIES;

  /**
   * Returns a valid blob name.
   *
   * @throws IllegalArgumentException if it is malformed, too long, or has the form of an id
   */
  static String checkName(String name) {
    Names.check(name);
    Ranges.atMost("the length of a blob's name", MAX_NAME_LENGTH, name.length());
    if (BlobId.isValid(name)) {
      throw new IllegalArgumentException("a blob's name must not have the form of a blob id");
    }
    return name;
  }

  /**
   * The description of a blob, and the nodes that must keep it.
   *
   * @param copies the wanted number of durable copies; zero until the first put has succeeded
   * @param names an index of the {@link Name}s that hold this blob
   * @param charges the tokens that have stored the blob and its names, if they had any
   */
  record Entry(
      BlobId id,
      long length,
      int copies,
      long createdMillis,
      List<String> names,
      List<Holder> holders,
      List<Charge> charges,
      UnknownFields unknown)
      implements CatalogItem, BlobReference {

    /** The start of the keys of all entries. */
    public static final String PREFIX = "b/";

    public Entry {
      Ranges.within("a blob's length", length, 0, KringleBlobs.MAX_LENGTH);
      Ranges.within("copies", copies, 0, BlobOptions.MAX_COPIES);
      names = Ranges.atMost("names", MAX_LISTED_NAMES, names);
      holders = Ranges.atMost("holders", MAX_HOLDERS, holders);
      charges = Ranges.atMost("charges", MAX_LISTED_NAMES + 1, charges);
    }

    /** Returns whether applications can see the blob. */
    public boolean isPublished() {
      return copies > 0;
    }

    @Override
    public Optional<String> referencedBlob() {
      return isPublished() ? Optional.of(id.hex()) : Optional.empty();
    }

    public Entry withCopies(int count) {
      return new Entry(id, length, count, createdMillis, names, holders, charges, unknown);
    }

    public Entry withHolders(List<Holder> changed) {
      return new Entry(id, length, copies, createdMillis, names, changed, charges, unknown);
    }

    public Entry withCharges(List<Charge> changed) {
      return new Entry(id, length, copies, createdMillis, names, holders, changed, unknown);
    }

    /** Returns the token that is charged for a name, or without one for the blob itself. */
    public String tokenOf(Optional<String> name) {
      return charges.stream()
          .filter(each -> each.name().equals(name))
          .map(Charge::token)
          .findFirst()
          .orElse(FairShare.ANONYMOUS);
    }

    /** Returns this entry with a token charged for a name, or without one for the blob itself. */
    public Entry charging(Optional<String> name, String token) {
      return withCharges(
          Stream.concat(
                  charges.stream().filter(each -> !each.name().equals(name)),
                  Stream.of(new Charge(name, token)))
              .filter(each -> !each.token().equals(FairShare.ANONYMOUS))
              .toList());
    }

    /** Returns this entry with a name added or removed. */
    public Entry withName(String name, boolean isPresent) {
      Stream<String> others = names.stream().filter(each -> !each.equals(name));
      List<String> changed =
          (isPresent ? Stream.concat(others, Stream.of(name)).sorted() : others).toList();
      return new Entry(id, length, copies, createdMillis, changed, holders, charges, unknown)
          .charging(
              Optional.of(name), isPresent ? tokenOf(Optional.of(name)) : FairShare.ANONYMOUS);
    }
  }

  /**
   * Says whose share of the limits a blob or one of its names takes.
   *
   * @param name empty for the blob itself
   * @param token the {@linkplain Grant#label label} of a token
   */
  record Charge(Optional<String> name, String token) {
    public Charge {
      name.ifPresent(CatalogItem::checkName);
      Grant.checkLabel(token);
    }
  }

  /**
   * A node that must keep a durable copy.
   *
   * @param ticket identifies this assignment, so that a report on an earlier one does not count
   * @param wasComplete whether the node has ever reported all pieces under this ticket
   * @param isSilent whether the node has stopped reporting, which the next leader need not find out
   *     again
   */
  record Holder(Peer node, long ticket, boolean wasComplete, boolean isSilent) {}

  /**
   * The id that a name holds. This item decides, and the entries of blobs follow it.
   *
   * @param target empty if the name has been removed
   * @param isDangling whether the catalog lacks the target although it has not been deleted, as
   *     after the loss of a shard. The name counts as absent until the blob is stored again
   * @param staleEntries the blobs whose entries may not reflect this item yet
   * @param version differs after each change
   */
  record Name(
      String name,
      Optional<BlobId> target,
      boolean isDangling,
      List<BlobId> staleEntries,
      long version)
      implements CatalogItem, BlobReference {
    /** The start of the keys of all names. */
    public static final String PREFIX = "n/";

    public Name {
      staleEntries = Ranges.atMost("staleEntries", MAX_STALE_ENTRIES + 2, staleEntries);
    }

    /** Returns the id that applications see. */
    public Optional<BlobId> current() {
      return target.filter(id -> !isDangling);
    }

    /** Returns this name with its target among the stale entries. */
    public Name withStaleTarget() {
      List<BlobId> stale =
          Stream.concat(staleEntries.stream(), target.stream()).distinct().toList();
      return new Name(name, target, isDangling, stale, version);
    }

    @Override
    public Optional<String> referencedBlob() {
      return current().map(BlobId::hex);
    }

    @Override
    public Optional<String> blobName() {
      return Optional.of(name);
    }
  }

  /** The encoded manifest of a blob. It is an item of its own, because it never changes. */
  record StoredManifest(Bytes encoded) implements CatalogItem {
    public static final String PREFIX = "m/";

    public static String key(BlobId id) {
      return PREFIX + id;
    }
  }

  /**
   * The record of a deletion, which alone makes nodes delete the copies of a visible blob.
   *
   * @param sequence orders the tombstones, of which the oldest are dropped
   * @param holders the holders at the time of the deletion that may still have their copies
   * @param freed those that have since reported no copy. A durable copy on such a node stems from a
   *     later put, whose entry the catalog has lost
   */
  record Tombstone(BlobId id, long sequence, List<Id> holders, List<Id> freed)
      implements CatalogItem {

    /** The start of the keys of all tombstones. */
    public static final String PREFIX = "d/";

    public Tombstone {
      holders = Ranges.atMost("holders", MAX_HOLDERS, holders);
      freed = Ranges.atMost("freed", MAX_HOLDERS, freed);
    }

    public Tombstone withFreed(Id holder) {
      return new Tombstone(
          id,
          sequence,
          holders.stream().filter(each -> !each.equals(holder)).toList(),
          Stream.concat(freed.stream(), Stream.of(holder)).limit(MAX_HOLDERS).toList());
    }
  }
}

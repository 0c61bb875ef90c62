package io.kringle.blobs.protocol;

import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.CatalogItem;
import io.kringle.blobs.messages.CatalogItem.Entry;
import io.kringle.blobs.messages.CatalogItem.Holder;
import io.kringle.blobs.messages.CatalogItem.StoredManifest;
import io.kringle.blobs.messages.CatalogItem.Tombstone;
import io.kringle.blobs.messages.Manifest;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.FairShare;
import io.kringle.common.Invariant;
import io.kringle.replication.IncompleteItems;
import io.kringle.replication.service.CollectionView;
import io.kringle.replication.service.TokenCharges;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.UnknownFields;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Holds the entries of one shard of the blob catalog at its leader, including uncommitted changes.
 * A method that changes the table returns the failure if the log rejects the change, and then has
 * no effect. A {@code response} is that of the running command, and is stored with the change.
 */
final class CatalogTable {
  /** The number of deletions that a shard remembers. */
  private static final int MAX_TOMBSTONES = 16;

  /** The assumed heap of a blob's placement and index entries, and of each of its names. */
  private static final int BLOB_BYTES = 512;

  private static final int NAME_BYTES = 96;
  private static final int TOMBSTONE_BYTES = 384;

  private final CollectionView view;
  private final TokenCharges tokens;
  private final FairShare shares = FairShare.ofStored(CatalogItem.MAX_BLOBS, Long.MAX_VALUE);
  private final NavigableMap<BlobId, Entry> entries = new TreeMap<>();

  /** The inverse of the entries' holders. */
  private final Map<Id, Set<BlobId>> held = new LinkedHashMap<>();

  /** Includes every blob that has changed since it was last found to have its wanted copies. */
  private final Set<BlobId> unsettled = new LinkedHashSet<>();

  /** Oldest first, and at most {@link #MAX_TOMBSTONES}. No blob also has an entry. */
  private final Map<BlobId, Tombstone> tombstones = new LinkedHashMap<>();

  private long nextSequence;
  private long entryBytes;

  CatalogTable(CollectionView view, TokenCharges tokens) {
    this.tokens = tokens;
    this.view = view;
    view.all(Entry.class, Entry.PREFIX).forEach(found -> index(found.item()));
    view.all(Tombstone.class, Tombstone.PREFIX)
        .map(CollectionView.Found::item)
        .sorted(Comparator.comparingLong(Tombstone::sequence))
        .forEach(this::index);
  }

  long heapBytes() {
    return entryBytes + (long) TOMBSTONE_BYTES * tombstones.size();
  }

  /** Counts an entry that is added (1) or removed (-1). */
  private void count(Entry entry, int sign) {
    long bytes = BLOB_BYTES + view.bytesOf(entry) + (long) NAME_BYTES * entry.names().size();
    entryBytes += sign * bytes;
    for (CatalogItem.Charge charge : entry.charges()) {
      if (charge.name().isPresent()) {
        long ofName = NAME_BYTES + 6L * charge.name().get().length() + 3L * charge.token().length();
        tokens.charge(charge.token(), sign * ofName);
        bytes -= ofName;
      }
    }
    String uploader = entry.tokenOf(Optional.empty());
    tokens.charge(uploader, sign * bytes);
    shares.add(uploader, sign, 0);
  }

  Optional<Tombstone> tombstone(BlobId id) {
    return Optional.ofNullable(tombstones.get(id));
  }

  /** Records that a node has none of the deleted blobs, except those that it has just reported. */
  void noteFreed(Id node, Set<BlobId> reported) {
    List<Tombstone> changed =
        tombstones.values().stream()
            .filter(each -> each.holders().contains(node) && !reported.contains(each.id()))
            .map(each -> each.withFreed(node))
            .toList();
    CollectionView.WriteBatch batch = view.batch();
    changed.forEach(each -> batch.put(Tombstone.PREFIX + each.id(), each));
    if (!batch.isEmpty() && view.change(batch).isEmpty()) {
      changed.forEach(this::index);
    }
  }

  /** Returns the entries for reading. */
  NavigableMap<BlobId, Entry> entries() {
    return entries;
  }

  Optional<Entry> get(BlobId id) {
    return Optional.ofNullable(entries.get(id));
  }

  /** Returns the ids of the holders of all blobs, for reading. */
  Set<Id> holders() {
    return held.keySet();
  }

  /** Returns the blobs of which a node is a holder, for reading. */
  Set<BlobId> heldBy(Id node) {
    return held.getOrDefault(node, Collections.emptySet());
  }

  /** Returns the blobs that need supervision. The caller adds to them, and removes from them. */
  Set<BlobId> unsettled() {
    return unsettled;
  }

  boolean isEmpty() {
    return entries.isEmpty();
  }

  /** An entry without its manifest would pass for a stored blob, so that no put could mend it. */
  static void mend(IncompleteItems items) {
    items.retainPairs(Entry.PREFIX, StoredManifest.PREFIX);
  }

  Optional<Bytes> manifest(BlobId id) {
    return view.find(StoredManifest.class, StoredManifest.key(id)).map(StoredManifest::encoded);
  }

  /** Adds an unpublished entry. */
  Optional<Failure> add(Manifest manifest, long createdMillis, Message response) {
    if (!shares.admits(tokens.caller())) {
      String reason =
          "the shard of the catalog for this id has the maximum of %d blobs, or the token has had"
              + " its share of them; delete some";
      return Optional.of(
          Failure.of(Failure.Kind.NO_SPACE, reason.formatted(CatalogItem.MAX_BLOBS)));
    }
    BlobId id = manifest.id();
    CollectionView.WriteBatch batch = batch(response);
    batch.markAddsData();
    batch.remove(Tombstone.PREFIX + id);
    batch.put(StoredManifest.key(id), new StoredManifest(Bytes.of(manifest.encode())));
    Entry entry =
        new Entry(
            id,
            manifest.length(),
            0,
            createdMillis,
            List.of(),
            List.of(),
            List.of(),
            UnknownFields.NONE);
    return write(batch, entry.charging(Optional.empty(), tokens.caller()));
  }

  Optional<Failure> update(Entry entry) {
    return write(view.batch(), entry);
  }

  Optional<Failure> update(Entry entry, Message response) {
    return write(batch(response), entry);
  }

  /** Returns the failure if an entry has no room for a name of the caller. */
  Optional<Failure> nameLimit(Entry entry, String name) {
    FairShare names = FairShare.ofStored(CatalogItem.MAX_NAMES, Long.MAX_VALUE);
    entry
        .withName(name, false)
        .names()
        .forEach(other -> names.add(entry.tokenOf(Optional.of(other)), 1, 0));
    if (!names.admits(tokens.caller())) {
      String reason =
          "a blob has at most %d names, and at most three quarters from one token; remove one";
      return Optional.of(
          Failure.of(Failure.Kind.TOO_LARGE, reason.formatted(CatalogItem.MAX_NAMES)));
    }
    return entry.names().contains(name) ? Optional.empty() : tokens.refusal();
  }

  /** Replaces the entry of a blob, if there is one, with a tombstone. */
  Optional<Failure> delete(BlobId id, Message response) {
    List<Id> holders =
        get(id).stream()
            .flatMap(entry -> entry.holders().stream())
            .map(holder -> holder.node().id())
            .toList();
    Tombstone tombstone = new Tombstone(id, nextSequence, holders, List.of());
    Optional<BlobId> oldest =
        tombstones.keySet().stream().findFirst().filter(any -> tombstones.size() >= MAX_TOMBSTONES);
    CollectionView.WriteBatch batch = batch(response);
    oldest.ifPresent(dropped -> batch.remove(Tombstone.PREFIX + dropped));
    batch.put(Tombstone.PREFIX + id, tombstone);
    Optional<Failure> failure = remove(batch, id);
    if (failure.isEmpty()) {
      oldest.ifPresent(tombstones::remove);
      tombstones.remove(id);
      index(tombstone);
    }
    return failure;
  }

  /** Removes an entry without a tombstone, so that no node takes it for a deletion. */
  Optional<Failure> remove(BlobId id) {
    return remove(view.batch(), id);
  }

  private Optional<Failure> remove(CollectionView.WriteBatch batch, BlobId id) {
    batch.remove(Entry.PREFIX + id);
    batch.remove(StoredManifest.key(id));
    Optional<Failure> failure = view.change(batch);
    if (failure.isEmpty()) {
      unindex(id);
    }
    return failure;
  }

  private CollectionView.WriteBatch batch(Message response) {
    CollectionView.WriteBatch batch = view.batch();
    batch.respondWith(response);
    return batch;
  }

  private Optional<Failure> write(CollectionView.WriteBatch batch, Entry entry) {
    batch.put(Entry.PREFIX + entry.id(), entry);
    Optional<Failure> failure = view.change(batch);
    if (failure.isEmpty()) {
      index(entry);
    }
    return failure;
  }

  private void index(Tombstone tombstone) {
    tombstones.put(tombstone.id(), tombstone);
    nextSequence = Math.max(nextSequence, tombstone.sequence() + 1);
  }

  private void index(Entry entry) {
    tombstones.remove(entry.id());
    unindex(entry.id());
    entries.put(entry.id(), entry);
    count(entry, 1);
    unsettled.add(entry.id());
    for (Holder holder : entry.holders()) {
      held.computeIfAbsent(holder.node().id(), node -> new LinkedHashSet<>()).add(entry.id());
    }
  }

  private void unindex(BlobId id) {
    Entry old = entries.remove(id);
    if (old != null) {
      unsettled.remove(id);
      for (Holder holder : old.holders()) {
        held.computeIfPresent(
            holder.node().id(), (node, ids) -> ids.remove(id) && ids.isEmpty() ? null : ids);
      }
      count(old, -1);
    }
  }

  void checkInvariants() {
    Invariant.holds(
        held.values().stream().mapToInt(Set::size).sum()
            == entries.values().stream().mapToInt(entry -> entry.holders().size()).sum(),
        "the index of holders differs from the entries");
    Invariant.holds(
        entries.values().stream().allMatch(each -> each.isPublished() || each.names().isEmpty()),
        "an unpublished blob has a name");
    Invariant.holds(
        tombstones.size() <= MAX_TOMBSTONES
            && tombstones.keySet().stream().noneMatch(entries::containsKey),
        "there are too many tombstones, or a deleted blob has an entry");
  }
}

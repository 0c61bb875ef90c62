package io.kringle.blobs.protocol;

import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.BlobMessage.Notice;
import io.kringle.ring.Event;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Decides which of this node's blob copies are deleted, for one shard of the blob catalog. A copy
 * of a blob about which the catalog knows nothing is <i>unlisted</i>, and is kept: the catalog may
 * have lost its entry, or await a restore. Only a provisional copy is deleted then, because no put
 * succeeds before a majority of its holders have removed that mark.
 */
final class BlobRetention {
  /** Counted in the uptime of this node, so that neither a restart nor its clock can shorten it. */
  static final Duration GRACE = Duration.ofDays(7);

  private final World world;

  /** When each unlisted copy was found. */
  private final Map<BlobId, Long> unlistedSince = new TreeMap<>();

  BlobRetention(World world) {
    this.world = world;
  }

  /** Takes note of all copies that the node has now. */
  void listed(Set<BlobId> ids) {
    unlistedSince.keySet().retainAll(ids);
  }

  /** Returns the consequence of what the catalog has said about a reported copy. */
  Optional<CopyChange> decide(LocalCopy copy, Optional<Notice.Kind> notice) {
    BlobId id = copy.manifest().id();
    if (notice.isEmpty()) {
      unlistedSince.remove(id);
      return copy.isProvisional() ? Optional.of(CopyChange.ESTABLISH) : Optional.empty();
    }
    return switch (notice.get()) {
      case RELEASED -> settle(id, CopyChange.RELEASE);
      case DELETED -> settle(id, CopyChange.DELETE);
      case PUT_RUNNING -> Optional.empty();
      case UNLISTED -> {
        if (copy.isProvisional() && !copy.isPinned()) {
          yield settle(id, CopyChange.ABANDON);
        }
        yield copy.isDurable() || copy.isPinned() || copy.isComplete()
            ? keep(copy)
            : Optional.empty();
      }
    };
  }

  private Optional<CopyChange> settle(BlobId id, CopyChange change) {
    unlistedSince.remove(id);
    return Optional.of(change);
  }

  private Optional<CopyChange> keep(LocalCopy copy) {
    BlobId id = copy.manifest().id();
    Long since = unlistedSince.putIfAbsent(id, world.now());
    if (since == null) {
      world.report(Event.of("blob-unlisted").with("blob", id).with("pinned", copy.isPinned()));
    } else if (!copy.isPinned() && world.now() - since > GRACE.toNanos()) {
      world.report(Event.of("blob-expired").with("blob", id));
      return settle(id, CopyChange.DELETE);
    }
    return copy.isComplete() && !copy.isDurable()
        ? Optional.of(CopyChange.PROTECT)
        : Optional.empty();
  }

  boolean isUnlisted(BlobId id) {
    return unlistedSince.containsKey(id);
  }

  /** Returns the ids of the unlisted copies, for reading. */
  Set<BlobId> unlisted() {
    return unlistedSince.keySet();
  }
}

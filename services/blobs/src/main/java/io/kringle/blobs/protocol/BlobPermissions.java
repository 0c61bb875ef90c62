package io.kringle.blobs.protocol;

import static io.kringle.common.access.Role.READ;
import static io.kringle.common.access.Role.WRITE;
import static io.kringle.ring.Requirement.key;
import static io.kringle.ring.Requirement.ring;

import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.BlobMessage;
import io.kringle.blobs.messages.BlobMessage.Heartbeat;
import io.kringle.blobs.messages.BlobMessage.MoveName;
import io.kringle.blobs.messages.BlobMessage.NameBlob;
import io.kringle.blobs.messages.BlobMessage.ReadName;
import io.kringle.blobs.messages.BlobMessage.RefreshName;
import io.kringle.blobs.messages.BlobMessage.Report;
import io.kringle.blobs.messages.CatalogItem.Entry;
import io.kringle.blobs.messages.CatalogShards;
import io.kringle.common.Async;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.ring.Peer;
import io.kringle.ring.Requirement;
import io.kringle.ring.Schema;
import io.kringle.ring.World;
import java.util.Optional;

/**
 * Checks which blobs the access token of a client node lets it use. Key prefixes cover names, and a
 * restricted client reaches a blob only through a name that they cover. The schema checks the names
 * in a message; only the catalog knows the names behind an id, so the handlers check those.
 */
public final class BlobPermissions {
  private static final Requirement ANY_SHARD = Requirement.in(CatalogShards.ALL::contains);

  private final Grant grant;

  BlobPermissions(Grant grant) {
    this.grant = grant;
  }

  static BlobPermissions of(World world, Peer node) {
    return new BlobPermissions(world.links().grant(node));
  }

  public static void declare(Schema schema) {
    schema
        .allowFromAllClients(
            BlobMessage.Pending.class, BlobMessage.Outcome.class, BlobMessage.Inspection.class)
        .allowFromClients(BlobMessage.BeginPut.class, begin -> put(begin.put()))
        .allowFromClients(BlobMessage.AwaitCopies.class, await -> put(await.put()))
        .allowFromClients(BlobMessage.Publish.class, publish -> put(publish.put()))
        .allowFromClients(BlobMessage.Lookup.class, BlobPermissions::lookup)
        .allowFromClients(
            NameBlob.class,
            name ->
                in(CatalogShards.of(name.id()))
                    .and(Requirement.from(name.origin()))
                    .and(key(name.name(), WRITE)))
        .allowFromClients(MoveName.class, BlobPermissions::removeName)
        .allowFromClients(
            RefreshName.class,
            refresh -> in(CatalogShards.of(refresh.id())).and(key(refresh.name(), WRITE)))
        .allowFromClients(BlobMessage.ListBlobs.class, list -> ANY_SHARD.and(ring(READ)))
        .allowFromClients(
            BlobMessage.Delete.class, delete -> in(CatalogShards.of(delete.id())).and(ring(WRITE)))
        // A client reads a name only to delete its blob.
        .allowFromClients(
            ReadName.class, read -> in(CatalogShards.of(read.name())).and(ring(WRITE)))
        .allowFromClients(Report.class, report -> reporter(report.node()))
        .allowFromClients(Heartbeat.class, heartbeat -> reporter(heartbeat.node()))
        .allowFromClients(BlobMessage.Announce.class, announce -> someName(READ, WRITE))
        .allowFromClients(BlobMessage.ListPeers.class, list -> someName(READ))
        .allowFromClients(BlobMessage.Inspect.class, inspect -> someName(READ))
        .allowFromClients(BlobMessage.Establish.class, establish -> someName(WRITE))
        .allowFromClients(BlobMessage.Download.class, download -> someName(WRITE));
  }

  private static Requirement in(int shard) {
    return Requirement.in(CatalogShards.ALL.collection(shard));
  }

  private static Requirement reporter(Peer node) {
    return ANY_SHARD.and(Requirement.from(node)).and(someName(READ, WRITE));
  }

  /** Only the shard of a blob knows whether a client may give it a name. */
  private static Requirement removeName(MoveName move) {
    return in(CatalogShards.of(move.name()))
        .and(Requirement.rule("to remove a name", sender -> move.target().isEmpty()))
        .and(key(move.name(), WRITE));
  }

  private static Requirement put(BlobMessage.Put put) {
    return in(CatalogShards.of(put.id()))
        .and(Requirement.from(put.origin()))
        .and(key(put.name().orElse(""), WRITE));
  }

  /** A writer may look up what a put returns too, as a push must. A manifest is for readers. */
  private static Requirement lookup(BlobMessage.Lookup lookup) {
    Role[] roles = lookup.wantsManifest() ? new Role[] {READ} : new Role[] {READ, WRITE};
    return in(CatalogShards.of(lookup.blob()))
        .and(Requirement.from(lookup.origin()))
        .and(BlobId.isValid(lookup.blob()) ? someName(roles) : key(lookup.blob(), roles));
  }

  /** Requires a role for at least one name. */
  private static Requirement someName(Role... roles) {
    return sender ->
        key(sender.grant().keys().stream().findFirst().orElse(""), roles).check(sender);
  }

  /** Returns whether the node may use only the blobs with certain names. */
  boolean isRestricted() {
    return !grant.keys().contains("");
  }

  /** Returns an entry without the names that the node may not see. */
  Entry visible(Entry entry) {
    Entry visible = entry;
    for (String name : entry.names()) {
      if (isRestricted() && grant.keys().stream().noneMatch(name::startsWith)) {
        visible = visible.withName(name, false);
      }
    }
    return visible;
  }

  /** Denies a blob without a permitted name, in the same way whether or not it exists. */
  Optional<Failure> denial(Optional<Entry> entry) {
    if (!isRestricted() || entry.filter(found -> !visible(found).names().isEmpty()).isPresent()) {
      return Optional.empty();
    }
    String reason = "the token '%s' can use a blob only through a name with a permitted prefix: %s";
    return Optional.of(
        Failure.of(Failure.Kind.PERMISSION_DENIED, reason.formatted(grant.name(), grant.keys())));
  }

  /** Succeeds if the node has a role for a blob. Asks the catalog only for a restricted one. */
  Async<Boolean> require(Role role, BlobId id, CatalogClient catalog) {
    Optional<String> lacking = grant.denial(role);
    if (lacking.isPresent()) {
      return done -> done.accept(Result.failed(Failure.Kind.PERMISSION_DENIED, lacking.get()));
    }
    if (!isRestricted()) {
      return Async.of(true);
    }
    return catalog.find(id.hex()).then(found -> verdict(found.map(BlobMessage.Found::entry)));
  }

  private Async<Boolean> verdict(Optional<Entry> entry) {
    return done -> done.accept(denial(entry).map(Result::<Boolean>failed).orElse(Result.ok(true)));
  }
}

package io.kringle.leases.protocol;

import static io.kringle.common.access.Role.ADMIN;
import static io.kringle.common.access.Role.MONITOR;
import static io.kringle.common.access.Role.WORK;

import io.kringle.common.access.Role;
import io.kringle.leases.messages.LeaseMessage;
import io.kringle.ring.Id;
import io.kringle.ring.Requirement;
import io.kringle.ring.Schema;
import java.util.Optional;

/** Declares which permissions a client needs for leases, resource pools and singletons. */
public final class LeasePermissions {
  private static final Requirement ANY_SHARD = Requirement.in(LeaseShards.ALL::contains);

  private LeasePermissions() {}

  public static void declare(Schema schema) {
    schema
        .allowFromClients(
            LeaseMessage.Acquire.class,
            acquire -> Requirement.from(acquire.node()).and(require(acquire.name(), WORK)))
        .allowFromClients(LeaseMessage.Renew.class, renew -> ownLeases(renew.client()))
        .allowFromClients(LeaseMessage.Withdraw.class, withdraw -> ownLeases(withdraw.client()))
        .allowFromClients(LeaseMessage.RenewDetached.class, renew -> require(renew.name(), WORK))
        .allowFromClients(
            LeaseMessage.ReleaseDetached.class, release -> require(release.name(), WORK))
        .allowFromClients(LeaseMessage.Revoke.class, revoke -> require(revoke.name(), ADMIN))
        .allowFromClients(LeaseMessage.ChangePool.class, change -> require(change.pool(), ADMIN))
        .allowFromClients(LeaseMessage.ListNames.class, list -> ANY_SHARD.and(toList(list)))
        .allowFromClients(LeaseMessage.ListResources.class, list -> require(list.pool(), MONITOR))
        .allowFromClients(LeaseMessage.ListSlots.class, list -> require(list.singleton(), MONITOR));
  }

  /** The status of one lease is a listing of one row, which those who may hold it can read. */
  private static Requirement toList(LeaseMessage.ListNames list) {
    Requirement monitor = Requirement.name(list.prefix(), MONITOR);
    boolean isStatus =
        list.kind() == LeaseMessage.Kind.LEASE && list.limit() == 1 && list.after().isEmpty();
    return isStatus ? monitor.or(Requirement.name(list.prefix(), WORK)) : monitor;
  }

  private static Requirement require(String name, Role role) {
    return Requirement.in(LeaseShards.ALL.collectionOf(name)).and(Requirement.name(name, role));
  }

  /** Fencing tokens can be guessed, so the leader compares the client with the holder. */
  private static Requirement ownLeases(Optional<Id> client) {
    return ANY_SHARD
        .and(
            Requirement.rule(
                "in its own name", sender -> client.equals(Optional.of(sender.peer().id()))))
        .and(Requirement.role(WORK));
  }
}

package io.kringle.leases.messages;

import io.kringle.ring.Schema;

/** Assigns the type numbers of the messages and stored items of leases: 600 to 649. */
public final class LeaseWireNumbers {

  private LeaseWireNumbers() {}

  public static void register(Schema schema) {
    schema
        .addCarried(600, LeaseMessage.Acquire.class)
        .addCarried(601, LeaseMessage.Queued.class)
        .addCarried(602, LeaseMessage.Taken.class)
        .add(603, LeaseMessage.Granted.class)
        .addCarried(604, LeaseMessage.Renew.class)
        .add(605, LeaseMessage.ShardTokens.class)
        .addCarried(606, LeaseMessage.Renewed.class)
        .add(607, LeaseMessage.ShardRenewal.class)
        .addCarried(608, LeaseMessage.Withdraw.class)
        .addCarried(609, LeaseMessage.RenewDetached.class)
        .addCarried(610, LeaseMessage.ChangePool.class)
        .addCarried(611, LeaseMessage.ListNames.class)
        .addCarried(612, LeaseMessage.ListResources.class)
        .addCarried(613, LeaseMessage.Listing.class)
        .add(614, LeaseMessage.Listed.class)
        .add(615, LeaseMessage.ListedLease.class)
        .addCarried(616, LeaseMessage.Applied.class)
        .addCarried(617, LeaseMessage.ReleaseDetached.class)
        .addCarried(618, LeaseItem.StoredLease.class)
        .addCarried(619, LeaseItem.PoolResource.class)
        .addCarried(620, LeaseItem.Silence.class)
        .addCarried(621, LeaseItem.TokenCounter.class)
        .add(622, LeaseMessage.Bid.class)
        .addCarried(624, LeaseMessage.ListSlots.class)
        .addCarried(625, LeaseMessage.Revoke.class)
        .addCarried(626, LeaseItem.Withdrawn.class)
        .addCarried(623, LeaseItem.Released.class)
        .addCarried(627, LeaseMessage.NamePage.class);
  }
}

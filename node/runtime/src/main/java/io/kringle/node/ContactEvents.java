package io.kringle.node;

import io.kringle.ring.Endpoint;
import io.kringle.ring.Inbound;
import io.kringle.ring.OtherRing;
import io.kringle.ring.membership.Membership;

/** Passes on what the transport learns about seeds and identities, which only the ring needs. */
abstract class ContactEvents implements Inbound {
  abstract Membership membership();

  @Override
  public void contactFailed(Endpoint endpoint, String reason) {
    membership().contactFailed(endpoint, reason);
  }

  @Override
  public void contactRefused(Endpoint endpoint, String reason) {
    membership().contactRefused(endpoint, reason);
  }

  @Override
  public void otherRing(Endpoint endpoint, OtherRing other, String reason) {
    membership().otherRing(endpoint, other, reason);
  }

  @Override
  public void claimed(Endpoint member, String reason) {
    membership().claimed(member, reason);
  }

  @Override
  public void contactIsSelf(Endpoint endpoint) {
    membership().contactIsSelf(endpoint);
  }

  @Override
  public void dialBackFailed(Endpoint endpoint, boolean certain, String reason) {
    membership().dialBackFailed(endpoint, certain, reason);
  }

  @Override
  public void duplicateDetected(String reason) {
    membership().duplicateDetected(reason);
  }
}

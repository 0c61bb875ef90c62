package io.kringle.replication.arcs;

import io.kringle.replication.messages.SnapshotMessage;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;

/**
 * The checks that a node makes with other nodes before it accepts a snapshot of a key range that it
 * does not store yet. Any node that routing reaches belongs to this ring.
 */
record OfferChecks(Peer self, Peer sender, SnapshotMessage.InstallSnapshot offer)
    implements ConfigurationLookup.Checks {

  @Override
  public long arc() {
    return offer.arc();
  }

  @Override
  public Id from() {
    return offer.configuration().from();
  }

  @Override
  public boolean isAbout(ConfigurationReport report) {
    return report.arc() == offer.arc();
  }

  @Override
  public boolean knows(Peer voter) {
    return true;
  }

  @Override
  public boolean isKeptHere() {
    return false;
  }

  @Override
  public boolean isEquallyStale(ConfigurationReport report) {
    return false;
  }

  @Override
  public boolean isUseful(ConfigurationReport report) {
    return report.reply().newest().generation() >= offer.configuration().generation()
        && report.names(sender)
        && report.names(self)
        && offer.term() - report.term() <= SenderVerification.MAX_TERM_JUMP;
  }
}

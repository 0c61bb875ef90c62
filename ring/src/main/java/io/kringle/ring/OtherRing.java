package io.kringle.ring;

/**
 * Describes a separate cluster that this node has come across, as one of its nodes reports it.
 *
 * @param provisional whether that ring was started because no seed responded, and stores no data.
 *     Its nodes abandon it for a seed's ring that is not provisional or has a lower id
 */
public record OtherRing(Id id, boolean provisional) {

  /** Whether a node of the given provisional ring should switch to this ring. */
  public boolean prevailsOver(Id provisionalRing) {
    return !provisional || id.compareTo(provisionalRing) < 0;
  }
}

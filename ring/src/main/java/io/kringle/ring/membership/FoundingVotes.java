package io.kringle.ring.membership;

import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.ring.membership.RingMessage.Ballot;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Keeps the votes that a node gives and collects for the creation of a ring.
 *
 * <p>Invariant: a node supports at most one ballot that can still succeed, its own or another's. No
 * timeout frees a vote, because the candidate may have created its ring: only the candidate can
 * report that its ballot has failed. So the voters of two rings are disjoint.
 */
final class FoundingVotes {
  private static final Duration BALLOT_TIMEOUT = Duration.ofSeconds(2);

  private int failedBallots;
  private Optional<Open> open = Optional.empty();
  private Optional<Given> given = Optional.empty();

  private record Open(Ballot ballot, Set<Peer> awaited, long since) {}

  private record Given(Peer candidate, Ballot ballot) {}

  /** Returns this node's open ballot, or else its next one. */
  Ballot ballot(Id newRingId) {
    return new Ballot(newRingId, failedBallots);
  }

  /** Returns the other node that has this node's vote. */
  Optional<Peer> candidate() {
    return given.map(Given::candidate);
  }

  boolean isOpen() {
    return open.isPresent();
  }

  /** Opens a ballot that needs the votes of all {@code voters}. */
  void open(Id newRingId, Collection<Peer> voters, long now) {
    open = Optional.of(new Open(ballot(newRingId), new LinkedHashSet<>(voters), now));
  }

  void count(Peer voter, Ballot ballot) {
    open.filter(own -> own.ballot().equals(ballot)).ifPresent(own -> own.awaited().remove(voter));
  }

  boolean isWon() {
    return open.filter(own -> own.awaited().isEmpty()).isPresent();
  }

  boolean isOverdue(long now) {
    return open.filter(own -> now - own.since() > BALLOT_TIMEOUT.toNanos()).isPresent();
  }

  /** Gives up the open ballot, if there is one. */
  void abandon() {
    if (open.isPresent()) {
      open = Optional.empty();
      failedBallots++;
    }
  }

  /** Votes for a ballot if this node's vote is free; returns whether the ballot has the vote. */
  boolean give(Peer candidate, Ballot ballot) {
    heard(candidate, ballot);
    if (given.isEmpty() && open.isEmpty()) {
      given = Optional.of(new Given(candidate, ballot));
    }
    return given.equals(Optional.of(new Given(candidate, ballot)));
  }

  /** Frees the vote if its candidate has moved on, or another process has replaced it. */
  void heard(Peer from, Ballot current) {
    given = given.filter(vote -> !hasEnded(vote, from, current));
  }

  private static boolean hasEnded(Given vote, Peer from, Ballot current) {
    boolean isCandidate =
        from.id().equals(vote.candidate().id())
            || from.endpoint().equals(vote.candidate().endpoint());
    return isCandidate
        && (!current.ring().equals(vote.ballot().ring())
            || current.number() > vote.ballot().number());
  }
}

package io.kringle.replication.watches;

import static io.kringle.common.access.Role.READ;

import io.kringle.common.Ranges;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.stored.FieldRanges;
import io.kringle.replication.records.RecordPermissions;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Requirement;
import io.kringle.ring.Schema;
import io.kringle.routing.SentOnce;
import java.util.List;
import java.util.Optional;

/**
 * A message by which nodes tell watchers which keys have changed, so that idle watches need not
 * poll; see ADR 48.
 */
public sealed interface HintMessage extends ClientMessage {
  /** The maximum number of prefixes in a request: more than a client's polling watches. */
  int MAX_PREFIXES = 2_048;

  /** The maximum number of hints in a push. */
  int MAX_PUSHED = 1_024;

  private static List<String> checked(List<String> prefixes) {
    prefixes.forEach(prefix -> Ranges.length("a prefix", prefix, Hint.MAX_TEXT));
    return Ranges.atMost("prefixes", MAX_PREFIXES, prefixes);
  }

  /** The prefixes of a survey are looked up in storage. */
  private static List<String> checked(List<String> prefixes, boolean isSurvey) {
    if (isSurvey) {
      prefixes.forEach(prefix -> FieldRanges.require(FieldRanges.validatePrefix(prefix)));
    }
    return checked(prefixes);
  }

  /**
   * Asks a relay for a {@link Report} on the whole ring, and for pushes during the next seconds.
   *
   * @param relay empty for the relay with which a member serves its clients
   * @param subscriber the relay that asks; empty for the sender's own watches
   * @param directories those for which the report may leave out the hints that their hubs have
   */
  record Subscribe(
      Optional<Cell> relay,
      Optional<Cell> subscriber,
      List<String> prefixes,
      List<String> directories)
      implements HintMessage {
    public Subscribe {
      prefixes = checked(prefixes);
      directories = checked(directories);
    }
  }

  /**
   * Asks the root which arcs may have records with a prefix, or recent changes of such records. The
   * {@link Report} has a hint for each of them, and is collected after the request has arrived.
   */
  record Survey(String prefix) implements HintMessage {
    public Survey {
      checked(List.of(prefix), true);
    }
  }

  /**
   * Asks for a {@link Report} on the ids of a cell, within a timeout.
   *
   * @param isSurvey whether it answers a {@link Survey} of each prefix, instead of listing changes
   */
  record Collect(
      Cell cell,
      List<String> prefixes,
      List<String> directories,
      boolean isSurvey,
      long timeoutMillis)
      implements HintMessage {
    public Collect {
      prefixes = checked(prefixes, isSurvey);
      directories = checked(directories);
      Ranges.millis("timeoutMillis", timeoutMillis);
    }
  }

  /**
   * Asks the leader of an id for an {@link ArcReport}. Except in a survey, the leader then pushes
   * further hints to the cell.
   */
  record CollectArc(
      Id at, Cell cell, List<String> prefixes, List<String> directories, boolean isSurvey)
      implements HintMessage {
    public CollectArc {
      prefixes = checked(prefixes, isSurvey);
      directories = checked(directories);
    }
  }

  /** Asks a replica that has applied {@code index} for a {@link Report} on all keys of an arc. */
  record Recall(Arc arc, long index) implements HintMessage {}

  /**
   * Lists the changes of the last 30 s to the requested prefixes.
   *
   * @param ageMillis it includes all that was committed this long before the request arrived
   * @param gaps the arcs for which it reaches less far back
   * @param silent the arcs for which no leader has responded
   */
  record Report(long ageMillis, List<Hint> hints, List<Gap> gaps, List<Arc> silent)
      implements HintMessage, Reply {
    public Report {
      Ranges.millis("ageMillis", ageMillis);
      hints = List.copyOf(hints);
      gaps = List.copyOf(gaps);
      silent = List.copyOf(silent);
    }
  }

  /** An arc whose changes are known only for the last {@code spanMillis}. */
  record Gap(Arc arc, long spanMillis) implements Message {
    public Gap {
      Ranges.millis("spanMillis", spanMillis);
    }
  }

  /** The report of a confirmed leader on its whole arc. */
  record ArcReport(Arc arc, Report report) implements HintMessage, Reply {}

  /** Pushes hints to a hub, or to a cell on their way to the root. */
  record Raise(Cell cell, List<Hint> hints) implements HintMessage {
    public Raise {
      hints = Ranges.atMost("hints", MAX_PUSHED, hints);
    }
  }

  /** Pushes hints to the {@code subscriber} of a {@link Subscribe}; has no response. */
  record Notify(Optional<Cell> subscriber, List<Hint> hints) implements HintMessage, SentOnce {
    public Notify {
      hints = Ranges.atMost("hints", MAX_PUSHED, hints);
    }
  }

  /** The response to a {@link Raise}. From a hub, it promises to report the hints. */
  record Noted() implements HintMessage, Reply {}

  /** The response of a hub that takes no further subscriber, which then uses the tree. */
  record Crowded() implements HintMessage, Reply {}

  /** Registers the type numbers of these messages, and what a client needs to send them. */
  static void register(Schema schema) {
    schema
        .addCarried(459, Crowded.class)
        .addCarried(530, Cell.class)
        .addCarried(531, Hint.class)
        .addCarried(532, Subscribe.class)
        .addCarried(533, Collect.class)
        .addCarried(534, CollectArc.class)
        .addCarried(535, Recall.class)
        .addCarried(536, Report.class)
        .addCarried(537, Gap.class)
        .addCarried(538, ArcReport.class)
        .addCarried(539, Raise.class)
        .addCarried(540, Notify.class)
        .addCarried(541, Noted.class)
        .addCarried(542, Survey.class);
    schema
        .allowFromClients(Subscribe.class, HintMessage::subscribe)
        .allowFromClients(Survey.class, survey -> RecordPermissions.read(survey.prefix()));
  }

  /** Hints reveal keys, and a client takes no part in the tree. */
  private static Requirement subscribe(Subscribe request) {
    return Requirement.rule(
            "for its own watches",
            sender ->
                request.relay().map(Cell::isHub).orElse(true)
                    && request.subscriber().isEmpty()
                    && request.directories().isEmpty())
        .and(Requirement.role(READ))
        .and(Requirement.each(request.prefixes(), RecordPermissions::read));
  }
}

package io.kringle.replication.arcs;

import io.kringle.common.Result;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.routing.AskOptions;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Asks other nodes who belongs to a Raft group, after a message from an apparent outsider. A reply
 * counts if it is confirmed
 *
 * <ul>
 *   <li>by a majority of the voters that it names, counting this node if it has a replica, and by a
 *       member that this node already knew; or
 *   <li>by the arc's owner, found by routing. If the owner has no replica yet, or is this node, the
 *       nearest node with a replica answers instead; or
 *   <li>by such a majority alone, provided that every known voter and every node near the arc has
 *       replied that it has no replica (it was replaced, or lost its disk) or an equally stale one.
 *       Silence is not such a reply.
 * </ul>
 *
 * Each request is routed to the node's id. So only nodes of the ring reply, and no address is
 * dialled merely because a message named it.
 *
 * <p>Invariant: at most {@value #MAX_QUERIED} nodes are queried, each once. The lookup ends once,
 * when a useful reply is confirmed or none is outstanding.
 */
final class ConfigurationLookup {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final AskOptions ONCE = new AskOptions(TIMEOUT, TIMEOUT);
  private static final int MAX_QUERIED = 24;

  private final ReplicationContext node;
  private final Checks checks;
  private final Consumer<Optional<ConfigurationReport>> done;
  private final Set<Id> queried = new LinkedHashSet<>();
  private final Set<Id> outstanding = new LinkedHashSet<>();
  private final Map<Id, ConfigurationReport> reports = new LinkedHashMap<>();
  private final Set<Id> silent = new LinkedHashSet<>();

  /** The leader that each node without a report has named. */
  private final Map<Id, Peer> leaders = new LinkedHashMap<>();

  /** The other members that this node already knew. */
  private List<Id> known = List.of();

  /** The nodes that may answer for the owner, nearest first; the first with a replica counts. */
  private List<Id> authorities = List.of();

  private boolean over;

  /** Defines the subject of a lookup, and which reports it accepts. */
  interface Checks {
    long arc();

    /** Returns the first id of the arc. */
    Id from();

    boolean isAbout(ConfigurationReport report);

    /** Whether this node knew the voter before the message that caused the lookup. */
    boolean knows(Peer voter);

    /** Whether this node has a replica, and so may count as a voter. */
    boolean isKeptHere();

    /** Whether the reporter knows no more than this node, and so cannot speak for others. */
    boolean isEquallyStale(ConfigurationReport report);

    /** Whether a report, once confirmed, ends the lookup. */
    boolean isUseful(ConfigurationReport report);
  }

  ConfigurationLookup(
      ReplicationContext node, Checks checks, Consumer<Optional<ConfigurationReport>> done) {
    this.node = node;
    this.checks = checks;
    this.done = done;
  }

  /** Queries the arc's owner and these members, then the nodes that they name. */
  void begin(List<Peer> members) {
    Id from = checks.from();
    boolean inSight = node.ring.leafSet().isInSight(from);
    authorities =
        inSight
            ? node.ring.leafSet().closest(from, node.config.replicas() + 1).stream()
                .map(Peer::id)
                .filter(id -> !id.equals(node.self().id()))
                .toList()
            : List.of(from);
    known =
        members.stream()
            .filter(member -> !node.isSelf(member) && checks.knows(member))
            .map(Peer::id)
            .toList();
    authorities.forEach(this::query);
    members.forEach(member -> query(member.id()));
    conclude();
  }

  private void query(Id target) {
    if (!target.equals(node.self().id()) && queried.size() < MAX_QUERIED && queried.add(target)) {
      outstanding.add(target);
      node.routing.ask(
          target,
          new ClientMessage.ConfigurationRequest(checks.arc(), checks.from()),
          ONCE,
          result -> onReply(target, result));
    }
  }

  private void onReply(Id target, Result<Message> result) {
    outstanding.remove(target);
    if (over) {
      return;
    }
    if (!(result instanceof Result.Ok<Message> ok)) {
      silent.add(target);
    } else if (ok.value() instanceof ClientMessage.NotLeader elsewhere) {
      elsewhere.leader().ifPresent(leader -> leaders.put(target, leader));
    } else {
      ConfigurationReport.of(ok.value())
          .filter(each -> each.by().id().equals(target) || authorities.contains(target))
          .filter(checks::isAbout)
          .ifPresent(each -> {
            reports.put(target, each);
            each.members().forEach(member -> query(member.id()));
          });
    }
    conclude();
  }

  private void conclude() {
    Optional<ConfigurationReport> useful =
        byMajority().filter(checks::isUseful).or(() -> byOwner().filter(checks::isUseful));
    if (!over && (useful.isPresent() || outstanding.isEmpty())) {
      over = true;
      done.accept(useful);
    }
  }

  private Optional<ConfigurationReport> byOwner() {
    for (Id authority : authorities) {
      if (outstanding.contains(authority)) {
        return Optional.empty();
      }
      Optional<ConfigurationReport> report = Optional.ofNullable(reports.get(authority));
      if (report.isPresent() && !checks.isEquallyStale(report.get())) {
        return report;
      }
    }
    return Optional.empty();
  }

  /** Returns the newest configuration that a majority of its voters has reached or passed. */
  private Optional<ConfigurationReport> byMajority() {
    return reports.values().stream()
        .filter(report -> report.electorates().stream().anyMatch(all -> isBacked(report, all)))
        .max(Comparator.comparingLong(ConfigurationReport::generation));
  }

  private boolean isBacked(ConfigurationReport report, List<Peer> voters) {
    long others = voters.stream().filter(voter -> backs(voter, report)).distinct().count();
    boolean own = checks.isKeptHere() && voters.stream().anyMatch(node::isSelf);
    return others > 0
        && others + (own ? 1 : 0) > voters.size() / 2
        && (isBackedByKnownMember(report) || knowOthersNoBetter());
  }

  /** A learner counts too: the last voter that this node knows may have become one. */
  private boolean isBackedByKnownMember(ConfigurationReport report) {
    return report.members().stream().anyMatch(each -> checks.knows(each) && backs(each, report));
  }

  /** Whether a member reports this generation or a later one, or follows the reporter. */
  private boolean backs(Peer member, ConfigurationReport report) {
    Optional<ConfigurationReport> own =
        Optional.ofNullable(reports.get(member.id()))
            .filter(each -> Configuration.same(each.by(), member));
    if (own.isPresent()) {
      return own.get().generation() >= report.generation();
    }
    return Optional.ofNullable(leaders.get(member.id()))
        .filter(leader -> Configuration.same(leader, report.by()))
        .isPresent();
  }

  private boolean knowOthersNoBetter() {
    return outstanding.isEmpty()
        && byOwner().isEmpty()
        && known.stream().noneMatch(silent::contains)
        && authorities.stream().noneMatch(silent::contains)
        && reports.values().stream()
            .noneMatch(each -> checks.knows(each.by()) && !checks.isEquallyStale(each));
  }
}

package io.kringle.replication.internal.group;

import io.kringle.replication.internal.ReplicationContext;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.Configuration;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.Result;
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
 * Looks up the members of an arc, after a message from a node that is no known member. An answer
 * counts if it is confirmed, either
 *
 * <ul>
 *   <li>by a majority of the voters that it names, one of which this node has known before; or
 *   <li>by the arc's owner, found by routing. An owner without a replica has come lately, and this
 *       node cannot answer itself; then the nearest node by the ring speaks that has one; or
 *   <li>by a majority of the voters that it names alone, this node among them if it has a replica,
 *       where each of those that are known and of the nodes near the arc has answered that it has
 *       none (they were replaced, or have lost their disks), or one that is as late as this node's.
 *       Silence is no such answer.
 * </ul>
 *
 * Every node is asked by a message that is routed to its id. So only nodes of the ring answer, and
 * no address is dialled because a message has named it.
 *
 * <p>Invariant: at most {@value #MAX_QUERIED} nodes are asked, each once; it ends once, when a
 * useful answer is confirmed, or no answer is outstanding.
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

  /** The leaders that were named by nodes which could say no more, by the id of the node. */
  private final Map<Id, Peer> leaders = new LinkedHashMap<>();

  /** The nodes that this node knew before, but for itself. */
  private List<Id> known = List.of();

  /**
   * The nodes that may answer for the arc's owner, the nearest first: the first one with a replica
   * does.
   */
  private List<Id> authorities = List.of();

  private boolean over;

  /** What is asked, and what for. */
  interface Checks {
    long arc();

    /** Where it begins. */
    Id from();

    /** Whether a report is of the arc that is asked about. */
    boolean isAbout(ConfigurationReport report);

    /** Whether this node has known a voter before it got the message that it asks about. */
    boolean knows(Peer voter);

    /** Whether this node has a replica of the arc, so that it may be one of the voters itself. */
    boolean isKeptHere();

    /**
     * Whether a node cannot know any better than this one, so that it does not speak for others.
     */
    boolean isEquallyStale(ConfigurationReport report);

    /** Whether a report, once confirmed, is what the lookup is made for. */
    boolean isUseful(ConfigurationReport report);
  }

  /**
   * A lookup that has not begun.
   *
   * @param done called once: the useful account that was confirmed, if there is one
   */
  ConfigurationLookup(
      ReplicationContext node, Checks checks, Consumer<Optional<ConfigurationReport>> done) {
    this.node = node;
    this.checks = checks;
    this.done = done;
  }

  /** Asks the arc's owner and these nodes, and then the nodes that they name. */
  void begin(List<Peer> members) {
    Id from = checks.from();
    boolean inSight = node.ring.leafSet().isWholeRing() || node.ring.leafSet().covers(from);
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
    if (!result.isOk()) {
      silent.add(target);
    }
    Optional<Message> answer =
        result instanceof Result.Ok<Message> ok ? Optional.of(ok.value()) : Optional.empty();
    if (answer.isPresent() && answer.get() instanceof ClientMessage.NotLeader elsewhere) {
      elsewhere.leader().ifPresent(leader -> leaders.put(target, leader));
    }
    answer
        .flatMap(ConfigurationReport::of)
        .filter(each -> each.by().id().equals(target) || authorities.contains(target))
        .filter(checks::isAbout)
        .ifPresent(
            each -> {
              reports.put(target, each);
              each.members().forEach(member -> query(member.id()));
            });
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

  /** The newest configuration that most of its voters have come to, or gone past. */
  private Optional<ConfigurationReport> byMajority() {
    return reports.values().stream()
        .filter(this::isBacked)
        .max(Comparator.comparingLong(ConfigurationReport::generation));
  }

  private boolean isBacked(ConfigurationReport report) {
    return report.electorates().stream().anyMatch(voters -> isBacked(report, voters));
  }

  private boolean isBacked(ConfigurationReport report, List<Peer> voters) {
    int majority = voters.size() / 2 + 1;
    List<Peer> backers = voters.stream().filter(voter -> backs(voter, report)).distinct().toList();
    if (backers.stream().anyMatch(checks::knows)) {
      return backers.size() >= majority;
    }
    boolean own = checks.isKeptHere() && voters.stream().anyMatch(node::isSelf);
    return !backers.isEmpty() && backers.size() + (own ? 1 : 0) >= majority && knowOthersNoBetter();
  }

  /** Whether a voter says the same, or more, or at least that it follows the node that does. */
  private boolean backs(Peer voter, ConfigurationReport report) {
    Optional<ConfigurationReport> own =
        Optional.ofNullable(reports.get(voter.id()))
            .filter(each -> Configuration.same(each.by(), voter));
    if (own.isPresent()) {
      return own.get().generation() >= report.generation();
    }
    return Optional.ofNullable(leaders.get(voter.id()))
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

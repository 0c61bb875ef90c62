package io.kringle.node.clients;

import io.kringle.ClientList;
import io.kringle.MemberList;
import io.kringle.RingMember;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.node.clients.ClientListMessage.ClientReport;
import io.kringle.node.clients.ClientListMessage.ListClients;
import io.kringle.node.clients.ClientListMessage.ReportAccepted;
import io.kringle.node.spi.LayerContext;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.node.spi.observe.OperationTally;
import io.kringle.node.spi.observe.OperationTimers;
import io.kringle.replication.service.VerifiedClient;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Tracks the nodes that use the ring without storing data (clients), so that any node can list
 * them. Used in steps of the node. See docs/internals/clients.md.
 */
public final class Clients {
  /** With the pause, limits the share of the event loop that reports can take to about a tenth. */
  private static final int OPERATIONS_PER_STEP = 5_000;

  private static final Duration PAUSE = Duration.ofMillis(10);

  private final LayerContext context;
  private final ClientTable table;

  /** Empty in a bare stack, which has no Java API and no meters. */
  private Optional<OperationTimers> timers = Optional.empty();

  private Optional<ClientReporter> reporter = Optional.empty();
  private boolean isRecording;

  /** Creates the part of a node that has not joined its ring. */
  public Clients(LayerContext context) {
    this.context = context;
    table = new ClientTable(context.world());
  }

  /** Registers the handlers of requests. */
  public void listen() {
    context
        .routing()
        .onDeliver(
            ClientReport.class,
            (delivery, report, responder) -> {
              accept(delivery.origin(), report);
              responder.reply(new ReportAccepted());
            });
    context
        .routing()
        .onDeliver(
            ListClients.class,
            (delivery, query, responder) -> responder.reply(table.page(query.after())));
  }

  /** Sets the timers from which a client reports, and in which a member records reports. */
  public void attach(OperationTimers operations) {
    timers = Optional.of(operations);
    operations.setClient(context.ring().self().isClient());
    reporter =
        context.identities().own().map(profile -> new ClientReporter(context, profile, operations));
  }

  /** See {@link ClientDirectory#include}. */
  public void include(Collection<VerifiedClient> programs) {
    table.programs = programs;
  }

  /** Starts the reports of a client that has joined its ring. */
  public void start() {
    reporter.ifPresent(ClientReporter::start);
  }

  /** Sends the last report of a client. */
  public void stop() {
    reporter.ifPresent(ClientReporter::stop);
  }

  /** Handles the loss of the connection to a peer. */
  public void unreachable(Peer peer) {
    reporter.ifPresent(running -> running.unreachable(peer));
  }

  private void accept(Peer from, ClientReport report) {
    if (!from.isClient()) {
      return;
    }
    if (report.isLast()) {
      table.remove(from.id());
    } else {
      table.put(context.identities().verify(from.id(), report.profile()));
    }
    Grant grant = context.world().links().grant(from);
    timers.ifPresent(operations ->
        operations.addReported(
            report.operations().stream().filter(count -> isPermitted(grant, count)).toList()));
    if (!report.operations().isEmpty()) {
      recordSoon();
    }
  }

  /** A client adds only to the series of the names that its token may use in that way. */
  private static boolean isPermitted(Grant grant, OperationTally.Count count) {
    boolean mayOnlyRead =
        count.operation().startsWith("cache") || count.operation().endsWith("_manage");
    return count.resource().isEmpty()
        || Stream.of(Role.values())
            .filter(role -> mayOnlyRead || role == Role.PUBLISH || role == Role.WORK)
            .anyMatch(role -> grant.topicDenial(role, count.resource()).isEmpty());
  }

  private void recordSoon() {
    if (!isRecording) {
      isRecording = true;
      context.world().after(PAUSE, this::record);
    }
  }

  private void record() {
    isRecording = false;
    if (timers.isPresent() && timers.get().recordReported(OPERATIONS_PER_STEP)) {
      recordSoon();
    }
  }

  /** Asks the members that have responded. The clients of a stopped member have moved on. */
  public void list(MemberList ring, Duration timeout, Consumer<ClientList> done) {
    boolean isPartial =
        ring.partial()
            || ring.members().stream()
                .anyMatch(each -> each.state() == RingMember.State.UNREACHABLE);
    List<Id> members = ring.reports().stream().map(member -> Id.ofHex(member.id())).toList();
    new ClientCensus(context.routing(), isPartial, done).start(context.world(), members, timeout);
  }

  /** Adds the number of clients that report to this member. */
  public void metrics(MetricsSnapshot metrics) {
    metrics.gauge("clients.reporting", table.size());
  }
}

package io.kringle.cli.node;

import io.kringle.NodeInfo;
import io.kringle.RingMember;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.client.NodeRequest;
import io.kringle.cli.client.NodeResponse;
import io.kringle.cli.process.NanoDeadlines;
import io.kringle.cli.security.MovedIds;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.Terminal;
import io.kringle.cli.support.TerminalEscapes;
import io.kringle.http.model.AdminPaths;
import io.kringle.http.model.RingJson;
import io.kringle.leases.http.LeasePaths;
import io.kringle.node.operations.RebalanceEndpoint;
import io.kringle.node.operations.RebalancePlan;
import io.kringle.spi.MoveService;
import io.kringle.spi.MoveService.Status;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Sends the requests of {@code rebalance} over HTTP, and prints its progress. */
final class HttpRebalanceEndpoint implements RebalanceEndpoint {
  /** Allows for listing thousands of distant nodes. */
  private static final Duration LISTING_TIME = Duration.ofMinutes(1);

  private final NodeClient client;
  private final MovedIds listed;
  private boolean hasReachedNode;
  private String lastProgress = "";

  HttpRebalanceEndpoint(NodeClient client, MovedIds listed) {
    this.client = client;
    this.listed = listed;
  }

  @Override
  public boolean isMoving() {
    return exchange(client.get(LeasePaths.LEASE, MoveService.LEASE)).status() == 200;
  }

  @Override
  public Survey survey() {
    RingJson.Ring ring =
        RingPages.read(client, page -> read(page.waitLonger(LISTING_TIME), RingJson.Ring.class));
    List<RingMember> nodes = ring.nodes().stream().map(NodeInfo::member).toList();
    return new Survey(nodes, ring.total(), ring.health().problems(), ring.health().risks());
  }

  @Override
  public Status status(String node) {
    return read(client.get(AdminPaths.MOVE, node), Status.class);
  }

  @Override
  public Status start(String node, String target, Duration timeout) {
    var request =
        new RingJson.MoveRequest(Optional.of(target), Optional.of(timeout.toMillis() + "ms"));
    return read(client.post(AdminPaths.MOVE, node).json(request), Status.class);
  }

  /** An address at which no node has ever responded is probably wrong, and ends the command. */
  private NodeResponse exchange(NodeRequest request) {
    try {
      NodeResponse response = request.exchange();
      hasReachedNode = true;
      return response;
    } catch (CommandFailure unreachable) {
      if (!hasReachedNode || unreachable.exit() == Exit.USAGE) {
        throw unreachable;
      }
      throw new TransientFailure(String.valueOf(unreachable.getMessage()));
    }
  }

  /** A member that is not found may be cut off. */
  private <T> T read(NodeRequest request, Class<T> type) {
    NodeResponse response = exchange(request);
    if (response.status() >= 500 || response.status() == 404 || response.status() == 429) {
      throw new TransientFailure(response.problem());
    }
    return response.requireSuccess().as(type);
  }

  @Override
  public CommandFailure unavailable(String reason) {
    return new CommandFailure(Exit.UNAVAILABLE, reason);
  }

  @Override
  public long nanos() {
    return System.nanoTime();
  }

  @Override
  public void sleep(Duration time) {
    NanoDeadlines.sleep(time);
  }

  @Override
  public void progress(String line) {
    if (!line.equals(lastProgress)) {
      Terminal.note(TerminalEscapes.text(line));
      lastProgress = line;
    }
  }

  @Override
  public void applying(RebalancePlan plan) {
    System.err.println(RebalanceText.of(plan));
  }

  @Override
  public void healthy(List<RingMember> members) {
    listed.record(members.stream().map(RingMember::id).toList());
  }
}

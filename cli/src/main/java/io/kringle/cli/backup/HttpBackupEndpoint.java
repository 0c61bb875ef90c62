package io.kringle.cli.backup;

import io.kringle.NodeInfo;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.client.NodeRequest;
import io.kringle.cli.client.NodeResponse;
import io.kringle.cli.process.NanoDeadlines;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.PartialReads;
import io.kringle.cli.support.Terminal;
import io.kringle.http.model.AdminPaths;
import io.kringle.http.model.BackupJson;
import io.kringle.http.model.RingJson;
import io.kringle.node.config.Release;
import io.kringle.node.formats.PageUpgrade;
import io.kringle.node.operations.BackupEndpoint;
import io.kringle.spi.BackupService;
import io.kringle.spi.RestorePlan;
import java.time.Duration;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Sends the backup and restore requests of the CLI over HTTP, and retries while the node or the
 * data is unavailable.
 */
final class HttpBackupEndpoint implements BackupEndpoint {
  /** Longer than a node keeps the snapshots of abandoned backups. */
  private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(90);

  private static final Duration PAGE_TIMEOUT = Duration.ofMinutes(1);

  /** For a request that visits every arc of the ring. */
  private static final Duration WALK_TIMEOUT = Duration.ofMinutes(10);

  private static final int FIRST_FORMAT_WITH_ONE_MOMENT = 4;

  private final NodeClient node;
  private final boolean isPartial;
  private final boolean includesCaches;
  private final Optional<String> setAside;

  /** Until the node has responded once, a wrong address is likelier than a restart. */
  private volatile boolean hasResponded;

  /** Converts the node's pages to the format that the file will state; set by the first read. */
  private @Nullable UnaryOperator<byte[]> upgrade;

  /** Creates an endpoint that reads only what is available, or a replica that was set aside. */
  HttpBackupEndpoint(
      NodeClient node, boolean isPartial, boolean includesCaches, Optional<String> setAside) {
    this.node = node;
    this.isPartial = isPartial;
    this.includesCaches = includesCaches;
    this.setAside = setAside;
  }

  @Override
  public BackupService.Page read(Optional<String> cursor) {
    if (upgrade == null) {
      upgrade = upgradeFrom(send(node.get(AdminPaths.NODE)).as(NodeInfo.class));
    }
    NodeRequest request =
        node.post(AdminPaths.BACKUP)
            .flag("partial", isPartial)
            .flag("caches", includesCaches)
            .param("setAside", setAside);
    BackupService.Page page =
        send(
                request.body(cursor.orElse("")).timeout(PAGE_TIMEOUT),
                failure -> isPartial ? failure : PartialReads.withHint(failure))
            .as(BackupService.Page.class);
    return page.missing() ? page : page.with(upgrade.apply(page.content()));
  }

  private static UnaryOperator<byte[]> upgradeFrom(NodeInfo source) {
    if (source.format() > Release.FORMAT) {
      throw CommandFailure.failed(
          "node %s has %s"
              .formatted(source.member().name(), Release.unknownFormat(source.format())));
    }
    return PageUpgrade.from(Math.max(PageUpgrade.UNNUMBERED, source.format()));
  }

  /** Fails unless every node that responds stores the format of the pages that a restore sends. */
  void requireCurrentFormat() {
    findNode(format -> format != Release.FORMAT)
        .ifPresent(name -> {
          throw CommandFailure.failed(
              ("a restore needs format %d on all nodes, but node %s runs another version: finish"
                      + " the upgrade, or restore with the command of the ring's version")
                  .formatted(Release.FORMAT, name));
        });
  }

  /** Earlier formats pause only transactions for a backup. */
  void warnOfEarlierNodes() {
    findNode(format -> format < FIRST_FORMAT_WITH_ONE_MOMENT)
        .ifPresent(name ->
            Terminal.note(
                ("warning: node %s runs an earlier version, so the backup is not of one moment;"
                        + " take another after the upgrade")
                    .formatted(name)));
  }

  /** Returns the name of a responding node with such a format. */
  private Optional<String> findNode(IntPredicate format) {
    Optional<String> after = Optional.empty();
    do {
      RingJson.Ring page =
          send(node.get(AdminPaths.NODES).param("after", after).timeout(WALK_TIMEOUT))
              .as(RingJson.Ring.class);
      for (NodeInfo each : page.nodes()) {
        if (format.test(each.format())) {
          return Optional.of(each.member().name());
        }
      }
      after = page.next();
    } while (after.isPresent());
    return Optional.empty();
  }

  @Override
  public boolean begin(RestorePlan plan) {
    return send(post(AdminPaths.RESTORE_BEGIN, plan).timeout(WALK_TIMEOUT))
        .as(BackupJson.Begun.class)
        .needsPages();
  }

  @Override
  public int write(RestorePlan plan, Optional<String> prefix, byte[] content) {
    return send(post(AdminPaths.RESTORE_PAGES, plan)
            .param("prefix", prefix)
            // The command has asked the operator.
            .flag("acceptDataLoss", prefix.isPresent())
            .body(content)
            .timeout(PAGE_TIMEOUT))
        .as(BackupJson.Written.class)
        .merged();
  }

  @Override
  public void finish(RestorePlan plan) {
    send(post(AdminPaths.RESTORE_FINISH, plan).timeout(WALK_TIMEOUT));
  }

  private NodeRequest post(String path, RestorePlan plan) {
    return node.post(path)
        .param("backup", plan.backup())
        .param("base", plan.versionBase())
        .param("recoveries", plan.recoveries());
  }

  private NodeResponse send(NodeRequest request) {
    return send(request, failure -> failure);
  }

  private NodeResponse send(NodeRequest request, UnaryOperator<CommandFailure> explain) {
    long start = System.nanoTime();
    while (true) {
      try {
        NodeResponse response = request.exchange();
        hasResponded = true;
        if (response.status() == 504) {
          throw new CommandFailure(Exit.UNAVAILABLE, response.problem());
        }
        return response.requireSuccess();
      } catch (CommandFailure caught) {
        CommandFailure failure = explain.apply(caught);
        if (failure.exit() != Exit.UNAVAILABLE
            || !hasResponded
            || System.nanoTime() - start > RETRY_TIMEOUT.toNanos()) {
          throw failure;
        }
        Terminal.note("  retrying: " + failure.getMessage());
        NanoDeadlines.sleep(Duration.ofSeconds(1));
      }
    }
  }
}

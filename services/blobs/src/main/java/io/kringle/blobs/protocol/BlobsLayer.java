package io.kringle.blobs.protocol;

import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.BlobMessage;
import io.kringle.common.Async;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.node.spi.HealthReport;
import io.kringle.node.spi.Layer;
import io.kringle.node.spi.LayerContext;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.RingListener;
import java.time.Duration;
import java.util.Optional;

/**
 * Implements blob storage on one node, except for the transfer of bytes: the index of blobs
 * (catalog), peer discovery (tracker), and the reports of the node's copies. It moves no pieces.
 */
public final class BlobsLayer implements Layer, RingListener {
  private final LayerContext node;
  private final CatalogClient catalog;
  private final NodeStates nodes;
  private final CatalogServer server;
  private final TrackerService tracker;
  private final RemoteCopies remote;
  private final PutClient puts;

  /** Empty until {@link #attach}, and always on a simulated node. */
  private Optional<CopyReporter> reporter = Optional.empty();

  public BlobsLayer(LayerContext node) {
    this.node = node;
    nodes = new NodeStates(node);
    server = new CatalogServer(node, nodes, this::prompt);
    catalog = server.client();
    tracker = new TrackerService(node, catalog);
    remote = new RemoteCopies(node, catalog, tracker);
    puts = new PutClient(node, catalog, remote);
    tracker.listen(nodes);
  }

  /** Connects the layer to the node's disk. Called once. */
  public void attach(LocalStore store) {
    reporter = Optional.of(new CopyReporter(node, nodes, catalog, store));
    remote.listen(store);
    server.enable();
    node.ring().listen(this);
    if (node.ring().isActive()) {
      reporter.get().joined();
    }
    report();
  }

  /** Returns whether other nodes can open connections to this one, to fetch its pieces. */
  public boolean isDialable() {
    return node.ring().self().endpoint().isDialable();
  }

  public CatalogClient catalog() {
    return catalog;
  }

  public PutClient puts() {
    return puts;
  }

  public TrackerService tracker() {
    return tracker;
  }

  public RemoteCopies remote() {
    return remote;
  }

  /** Succeeds if a grant permits downloading a blob, and fails otherwise. */
  public Async<Boolean> permitReading(Grant grant, BlobId id) {
    return new BlobPermissions(grant).require(Role.READ, id, catalog);
  }

  /** Deletes a blob, and frees this node's copy without waiting for the periodic report. */
  public Async<Boolean> delete(String blob) {
    Async<Boolean> deletion = catalog.delete(blob);
    return done ->
        deletion.start(result -> {
          reportChanges();
          done.accept(result);
        });
  }

  /** Makes this node report the changes of its copies to the catalog now. */
  public void reportChanges() {
    reporter.ifPresent(CopyReporter::reportChanges);
  }

  private void prompt(int shard) {
    reporter.ifPresent(each -> each.prompt(shard));
  }

  private void report() {
    reporter.ifPresent(CopyReporter::tick);
  }

  @Override
  public void joined() {
    reporter.ifPresent(CopyReporter::joined);
    node.world().after(Duration.ZERO, this::report);
  }

  @Override
  public void received(Peer from, Message message) {
    if (message instanceof BlobMessage.ReportNow now) {
      prompt(now.shard());
    }
  }

  @Override
  public void departed(Peer peer, boolean inherited) {
    nodes.departed(peer);
  }

  @Override
  public void unreachable(Peer peer, String reason) {
    nodes.unreachable(peer);
  }

  @Override
  public Optional<String> pendingStart() {
    return reporter
        .filter(CopyReporter::awaitsFirstCopies)
        .map(each -> "durable copies of blobs, or other nodes are still making theirs");
  }

  @Override
  public void setLeaving(boolean isLeaving) {
    reporter.ifPresent(each -> each.setLeaving(isLeaving));
  }

  @Override
  public Optional<String> pendingHandOver() {
    return reporter.filter(CopyReporter::awaitsHandOver).map(each -> "durable copies of blobs");
  }

  @Override
  public Optional<String> lastCopies() {
    return reporter.filter(CopyReporter::mayHaveLastCopies).map(each -> "blobs");
  }

  @Override
  public void erase(Runnable done) {
    reporter.ifPresentOrElse(each -> each.erase(done), done);
  }

  @Override
  public void prepareStop() {
    reporter.ifPresent(CopyReporter::prepareStop);
  }

  @Override
  public Optional<String> pendingStop() {
    return reporter.filter(CopyReporter::awaitsCopies).map(each -> "durable copies of blobs");
  }

  @Override
  public void health(HealthReport report) {
    server.health(report);
    reporter.ifPresent(each -> each.health(report));
  }

  @Override
  public void metrics(MetricsSnapshot metrics) {
    server.metrics(metrics);
    metrics
        .gauge("blobs.assigned", reporter.map(CopyReporter::assignments).orElse(0))
        .gauge("blobs.unlisted", reporter.map(each -> each.unlisted().size()).orElse(0))
        .gauge("blobs.tracker.entries", tracker.table().size());
  }

  @Override
  public void checkInvariants() {
    server.checkInvariants();
    tracker.table().checkInvariants();
  }
}

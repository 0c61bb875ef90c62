package io.kringle.node.process;

import io.kringle.Finding;
import io.kringle.KringleException;
import io.kringle.common.io.DaemonThreads;
import io.kringle.node.config.NodeConfig;
import io.kringle.node.entry.RingMemory;
import io.kringle.node.files.DataDirectory;
import io.kringle.node.files.Identity;
import io.kringle.node.files.LeftMarker;
import io.kringle.node.files.NodeSecurity;
import io.kringle.node.files.PeersFile;
import io.kringle.node.files.RecordsLostException;
import io.kringle.node.formats.DirectoryUpgrade;
import io.kringle.node.spi.HealthReport;
import io.kringle.node.spi.MetricsSnapshot;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Starts and restarts a node in this JVM, always with the same data directory and port. A node that
 * does not persist its records gets a new incarnation each time, because it has forgotten its votes
 * and log entries that a majority relies on.
 */
final class ProcessNodeFactory implements NodeInstance.Factory {
  private final NodeConfig config;
  private final NodeRuntime runtime;
  private final SecureRandom random = new SecureRandom();
  private final Reachability reachability;
  private final IdAssignment assignment;

  /** Read at the first start, which fails if a file is unusable. */
  private volatile @Nullable NodeSecurity security;

  private final ExecutorService disk =
      Executors.newSingleThreadExecutor(DaemonThreads.named("kringle-disk"));

  private Endpoint listen;
  private boolean hadRecords;
  private volatile @Nullable ProcessNode last;
  private @Nullable DataDirectory directory;

  private RingMemory memory = RingMemory.blank();

  /** The id of a node without a data directory, once it has been in a ring. */
  private Optional<Id> ownId = Optional.empty();

  ProcessNodeFactory(NodeConfig config, NodeRuntime runtime) {
    this.config = config;
    this.runtime = runtime;
    listen = config.listen();
    reachability = new Reachability(config);
    assignment = new IdAssignment(config);
  }

  void health(HealthReport report) {
    NodeSecurity present = security;
    if (present != null) {
      reachability.warning().ifPresent(text -> report.warning(Finding.NODE_UNREACHABLE, text));
      present.health(report);
    }
  }

  /** Returns how long a commit takes, if the disk is slow. Thread-safe. */
  Optional<Duration> slowCommits() {
    return Optional.ofNullable(last).flatMap(ProcessNode::slowCommits);
  }

  NodeSecurity security() {
    NodeSecurity present = security;
    if (present == null) {
      present = new NodeSecurity(config, () -> runtime.timeOfDay().instant());
      security = present;
    }
    return present;
  }

  @Override
  public NodeInstance begin(Consumer<Throwable> broken) {
    ListenName.await(listen, config.startTimeout());
    new LeftMarker(config).check();
    Optional<DataDirectory> data = config.data().map(path -> open());
    try {
      return begin(data, broken);
    } catch (RecordsLostException lost) {
      data.orElseThrow().becomeNewMember(String.valueOf(lost.getMessage()), random);
      return begin(data, broken);
    }
  }

  private NodeInstance begin(Optional<DataDirectory> data, Consumer<Throwable> broken) {
    NodeConfig role = reachability.config();
    Identity stored =
        data.map(DataDirectory::identity)
            .map(kept -> role.persistsRecords() ? kept : kept.withIncarnation(random.nextLong()))
            .orElseGet(this::identityWithoutData);
    Identity identity =
        assignment.apply(
            stored, data, !role.client() && !standsBy() && security().acceptsAssignedId());
    Function<Endpoint, ProcessNode> startAt =
        at ->
            new ProcessNode(
                role,
                at,
                reachability.advertised(identity.id()),
                identity,
                security(),
                assignment,
                runtime,
                data,
                memory,
                disk,
                broken);
    ProcessNode instance =
        startAtPreviousPort(data, startAt).orElseGet(() -> startAt.apply(listen));
    listen = new Endpoint(listen.host(), instance.listeningPort());
    last = instance;
    if (assignment.requestEarly(instance)) {
      instance.close();
      return begin(data, broken);
    }
    return instance;
  }

  private Identity identityWithoutData() {
    if (ownId.isEmpty() && last != null && memory.ring().isPresent()) {
      ownId = Optional.of(last.self().id());
    }
    return new Identity(
        ownId.orElseGet(security()::idWithoutData), random.nextLong(), memory.ring());
  }

  /** Changes the id of the next instance. Only after the last one has closed. */
  void move(Id target) {
    if (directory != null) {
      directory.move(target, random);
    } else {
      ownId = Optional.of(target);
    }
  }

  @Override
  public boolean fallBack(KringleException failure) {
    if (assignment.isPending()) {
      return true;
    }
    ProcessNode failed = last;
    if (failed == null) {
      return false;
    }
    if (failed.isRingReplaced() && memory.ring().isPresent()) {
      // A client that has not started yet holds nothing of its earlier ring.
      forgetRing();
      return true;
    }
    boolean wasRefused =
        failure.getCause() instanceof KringleException cause
            && cause.kind() == KringleException.Kind.REFUSED;
    if (!wasRefused || failed.cutOff().filter(reachability::fallBack).isEmpty()) {
      return false;
    }
    if (reachability.config().client() && directory != null) {
      if (hadRecords) {
        directory.becomeNewMember("the node has never joined, and cannot be dialled", random);
      }
      // The failed instance has created an empty store.
      forgetRing();
    }
    return true;
  }

  @Override
  public void forgetRing() {
    memory.forget();
    data().ifPresent(DataDirectory::leftRing);
    data().ifPresent(kept -> disk.execute(() -> new PeersFile(kept.peers()).save(List.of())));
  }

  @Override
  public void leftForGood() {
    new LeftMarker(reachability.config()).write();
    data().ifPresent(kept -> kept.leftForGood(random.nextLong()));
  }

  @Override
  public boolean standsBy() {
    return new LeftMarker(config).meansStandby();
  }

  private Optional<DataDirectory> data() {
    return Optional.ofNullable(directory);
  }

  /** Adds the metrics of the current instance, in one of its steps. */
  void measure(MetricsSnapshot metrics) {
    Optional.ofNullable(last).ifPresent(instance -> instance.measure(metrics));
  }

  /** Starts a client at the port of its last run, where its peers look for it, if that is free. */
  private Optional<ProcessNode> startAtPreviousPort(
      Optional<DataDirectory> data, Function<Endpoint, ProcessNode> startAt) {
    try {
      return data.filter(any -> config.client() && listen.port() == 0)
          .flatMap(DataDirectory::endpointBefore)
          .map(before -> startAt.apply(new Endpoint(listen.host(), before.port())));
    } catch (KringleException portTaken) {
      // Any other cause also fails the next attempt, which reports it.
      return Optional.empty();
    }
  }

  private DataDirectory open() {
    DataDirectory present = directory;
    if (present == null) {
      present = DataDirectory.open(config.data().orElseThrow(), config.id(), random);
      upgrade(present);
      directory = present;
      security().settleId(present);
      memory = new RingMemory(present.identity().ringId(), new PeersFile(present.peers()).load());
      hadRecords = present.holdsRecords();
      reachability.opened(present);
    }
    return present;
  }

  /** Releases the directory after a failure, so that another attempt begins with the upgrade. */
  private void upgrade(DataDirectory opened) {
    try {
      DirectoryUpgrade.run(config, opened);
    } catch (KringleException failed) {
      opened.close();
      throw failed;
    }
  }

  /** Closes the data directory, after the last instance. */
  CompletionStage<Void> close() {
    CompletionStage<Void> closed =
        CompletableFuture.runAsync(() -> data().ifPresent(DataDirectory::close), disk);
    disk.shutdown();
    return closed;
  }
}

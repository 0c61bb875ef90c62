package io.kringle.replication.protocol;

import io.kringle.replication.Backups;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.Ledgers;
import io.kringle.replication.Records;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.SuspendedCollections;
import io.kringle.replication.backup.BackupServer;
import io.kringle.replication.backup.RingBackups;
import io.kringle.replication.backup.SetAsideReplicas;
import io.kringle.replication.context.RequestContext;
import io.kringle.replication.indexes.RingIndexes;
import io.kringle.replication.ledgers.RingLedgers;
import io.kringle.replication.records.RecordServer;
import io.kringle.replication.records.RecordWrites;
import io.kringle.replication.records.RingRecords;
import io.kringle.replication.requests.OperationClient;
import io.kringle.replication.service.collections.RingCollections;
import io.kringle.replication.timing.SlowLog;
import io.kringle.replication.transactions.RingTransactions;
import io.kringle.replication.watches.HintTree;
import io.kringle.replication.watches.WatchClient;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.RingView;
import io.kringle.ring.World;
import io.kringle.routing.Routing;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Gives a node access to records, transactions, watches and the like, wherever they are stored. A
 * member creates all subjects at once, and registers them with its {@link Replication}. A client
 * creates each, except records, at its first use.
 */
public final class AllSubjects {
  final RingTransactions transactions;
  private final OperationClient client;
  private final Optional<RecordServer> recordServer;
  private final Records records;

  // Suppliers would load these classes.
  private @Nullable RingLedgers ledgers;
  private @Nullable RingCollections collections;
  private @Nullable RingIndexes indexes;
  private @Nullable HintTree hints;
  private @Nullable WatchClient watches;
  private @Nullable SetAsideReplicas setAside;

  AllSubjects(OperationClient client) {
    this.client = client;
    this.recordServer =
        client.isMember() ? Optional.of(new RecordServer(client.server())) : Optional.empty();
    RecordWrites writes = new RecordWrites(client);
    this.transactions = new RingTransactions(client, writes);
    this.records =
        new RingRecords(
            client,
            recordServer,
            writes,
            transactions,
            this::indexes,
            (target, listener) -> watches().open(target, listener));
  }

  /** Returns the subjects of a node that stores no replicas. */
  public static AllSubjects ofClient(
      World world, Codec codec, RingView ring, Routing routing, ReplicationConfig config) {
    RequestContext node = new RequestContext(world, codec, ring, routing, config);
    return new AllSubjects(new OperationClient(node, new NoReplicas(node)));
  }

  /** Registers a member's subjects, in the order in which a leader then calls them. */
  BackupServer register() {
    RecordServer server = recordServer.orElseThrow();
    server.register();
    transactions.register(server);
    indexes().register(records);
    ringLedgers().register();
    ringCollections().register();
    hints().register();
    // It also passes on the hints for the watches of other nodes.
    watches();
    BackupServer backups = new BackupServer(client.server());
    backups.register(ringCollections().handlers);
    return backups;
  }

  RingIndexes indexes() {
    if (indexes == null) {
      indexes = new RingIndexes(client);
    }
    return indexes;
  }

  private RingLedgers ringLedgers() {
    if (ledgers == null) {
      ledgers = new RingLedgers(client);
    }
    return ledgers;
  }

  private RingCollections ringCollections() {
    if (collections == null) {
      collections = new RingCollections(client);
    }
    return collections;
  }

  HintTree hints() {
    if (hints == null) {
      hints = new HintTree(client);
    }
    return hints;
  }

  private WatchClient watches() {
    if (watches == null) {

      watches = new WatchClient(client, hints());
    }
    return watches;
  }

  SetAsideReplicas setAside() {
    if (setAside == null) {
      setAside = new SetAsideReplicas(client);
    }
    return setAside;
  }

  /**
   * Makes watches rely on no node but the leaders of their keys. Call it before the first watch.
   */
  public void distrustRelays() {
    hints().distrust();
  }

  /**
   * Sets the sources of the tokens to which requests to collections are charged.
   *
   * @param ofClient returns the verified token of a sender, if that is a client
   * @param ofRequest returns the token for which this node sends a request
   */
  public void identifyCallers(
      Function<Id, Optional<String>> ofClient, Function<Message, String> ofRequest) {
    client.node.callers.ofClient = ofClient;
    client.node.callers.ofRequest = ofRequest;
  }

  public Records records() {
    return records;
  }

  public SlowLog slowLog() {
    return client.node.slowLog;
  }

  public Ledgers ledgers() {
    return ringLedgers();
  }

  public ItemCollections collections() {
    return ringCollections();
  }

  public SuspendedCollections suspended() {
    return ringCollections();
  }

  public Backups backups() {
    return new RingBackups(client, setAside());
  }
}

package io.kringle.workloads.transactions;

import io.kringle.node.NodeStack;
import io.kringle.replication.ArcStatus;
import io.kringle.replication.ArcStorage;
import io.kringle.replication.messages.stored.Intent;
import io.kringle.replication.messages.stored.LargeRecord;
import io.kringle.replication.messages.stored.RecordChecksum;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.sim.Figure;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.Cancellations;
import io.kringle.sim.fleet.Driver;
import io.kringle.sim.fleet.RingContext;
import io.kringle.sim.fleet.SimulatedMachine;
import io.kringle.sim.run.Run;
import io.kringle.sim.workload.HistoryText;
import io.kringle.sim.workload.Workload;
import io.kringle.sim.workload.WorkloadOption;
import io.kringle.store.runtime.StoreLayer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Runs transactions in a simulation: on lists, whose history must be strictly serializable, and on
 * the accounts of a {@link Bank}.
 */
public final class TransactionsDriver implements Driver {
  static final WorkloadOption CLIENTS =
      new WorkloadOption("--clients", "The number of concurrent clients", 1, 100, 10);
  static final WorkloadOption LISTS =
      new WorkloadOption("--lists", "The number of lists that are in use at a time", 1, 100, 5);

  static final Figure CONFLICTS = Figure.total("conflicts", "attempts that ended in a conflict");
  static final Figure RECOVERED =
      Figure.total("recovered", "abandoned transactions that a leader finished or aborted");

  public static final Provider PROVIDER = new Provider(Bank.TRANSFERS, TransactionsDriver::new);

  public static final Workload WORKLOAD =
      new Workload(
          "transactions",
          "Run transactions that append to lists and transfer money, mixed with operations on"
              + " single keys, under random faults. Check that the history is strictly"
              + " serializable, that no money is lost, and that no key stays blocked.",
          WorkloadOption.ofFaultyRing(CLIENTS, LISTS),
          List.of(
              ClientCall.OK,
              ClientCall.ABORTED,
              ClientCall.UNKNOWN,
              Cancellations.CANCELLED,
              Bank.TRANSFERS,
              Bank.AUDITS,
              CONFLICTS,
              RECOVERED,
              Figure.MESSAGES),
          true,
          Run.of(PROVIDER)::run);

  /** The time for which an abandoned transaction may block its keys in a healthy ring. */
  private static final Duration MAX_BLOCKING = Duration.ofSeconds(5);

  /** The mean pause of a client between two calls. */
  private static final Duration REST = Duration.ofMillis(150);

  private final RingContext context;
  private final Bank bank;
  private final List<NodeStack> instances = new ArrayList<>();

  /** The latest call of each client. */
  private final Map<Integer, ClientCall> calls = new HashMap<>();

  private ListAppend lists;
  private int restores;
  private boolean hasFinalReads;

  private TransactionsDriver(RingContext context) {
    this.context = context;
    bank = new Bank(context);
    lists = newLists();
  }

  private ListAppend newLists() {
    return new ListAppend(context.random(), "list/" + restores + "/", context.config().get(LISTS));
  }

  @Override
  public boolean blocksIn(String handler) {
    return handler.equals("the function of a transaction");
  }

  @Override
  public void assembled(NodeStack stack) {
    instances.add(stack);
  }

  @Override
  public void prepare() {
    if (restores == 0) {
      insist("the opening of the bank", bank::open);
    }
  }

  @Override
  public Duration interval() {
    return REST.dividedBy(context.config().get(CLIENTS));
  }

  @Override
  public void act(Application node) {
    int client = context.random().between(1, context.config().get(CLIENTS));
    ClientCall last = calls.get(client);
    if (last == null || !last.isOpen()) {
      ClientCall call = new ClientCall(context, node);
      calls.put(client, call);
      // Only the bank shows whether a backup is consistent.
      if (context.random().chance(context.hasOperator() ? 0.7 : 0.3)) {
        bank.act(call);
      } else {
        lists.act(call);
      }
    }
  }

  /** A restore takes the lists back in time, so the new ring gets others. */
  @Override
  public void ringDestroyed(long backupNanos) {
    bank.receipts.keepUntil(backupNanos);
    checkLists();
    restores++;
    lists = newLists();
  }

  @Override
  public void audit() {
    context.await(MAX_BLOCKING, this::blockedKey);
    for (int i = 0; i < lists.lists(); i++) {
      int key = i;
      insist("the read of list " + key, call -> lists.get(call, key));
    }
    hasFinalReads = true;
    bank.finalCalls().forEach(each -> insist("a call after the faults", each));
    context.complete(bank::unauditedReceipts);
  }

  /** Looks into the storage, because a request would remind the leader of an intent. */
  private Optional<String> blockedKey() {
    for (SimulatedMachine member : context.fleet().active()) {
      for (ArcStatus arc : member.arcs()) {
        for (ArcStorage.StoredRecord stored :
            member.storage().scan(arc.arc(), Optional.empty(), Integer.MAX_VALUE)) {
          Optional<Intent> intent =
              RecordChecksum.open(context.codec(), stored.record())
                  .flatMap(LargeRecord::stateOf)
                  .flatMap(StoredState::intent);
          if (intent.isPresent()) {
            return Optional.of(
                "%s is blocked on %s by %s".formatted(stored.key(), member, intent.get()));
          }
        }
      }
    }
    return Optional.empty();
  }

  private void insist(String what, Consumer<ClientCall> start) {
    context.complete(node -> {
      ClientCall call = new ClientCall(context, node);
      start.accept(call);
      context.runUntil(() -> !call.isOpen(), RingContext.MAX_HEALING);
      return call.hasSucceeded() ? Optional.empty() : Optional.of(what + " fails");
    });
  }

  @Override
  public void checkHistory() {
    for (NodeStack node : instances) {
      context.count(CONFLICTS, node.layer(StoreLayer.class).store().transactions.conflicts());
      context.count(RECOVERED, node.records().transactions().recovered());
    }
    checkLists();
  }

  private void checkLists() {
    ListChecker.violation(lists.history(), hasFinalReads).ifPresent(context::fail);
  }

  @Override
  public HistoryText history() {
    return new ElleHistory(context.config().seed(), lists.history());
  }
}

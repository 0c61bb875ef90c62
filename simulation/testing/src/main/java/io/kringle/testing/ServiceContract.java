package io.kringle.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.node.NodeStack;
import io.kringle.replication.CollectionKind;
import io.kringle.replication.CommandId;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.ItemCollections.Item;
import io.kringle.replication.ItemCollections.RequestOptions;
import io.kringle.replication.SpaceLevel;
import io.kringle.replication.Versioned;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.stored.Receipt;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.replication.service.ReplicatedService;
import io.kringle.replication.service.ServiceClient;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * The conformance tests for a {@link ReplicatedService}. To test a service, extend this class in
 * the module of its feature, and name two of its requests. The tests run three simulated nodes.
 *
 * @param <R> the response to the {@linkplain #command command}
 */
public abstract class ServiceContract<R extends Message> {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final CommandId COMMAND_ID = new CommandId(7, 1);

  private final Simulation simulation = new Simulation(1, message -> message);
  private SimulatedRing<Kringle> ring;

  /** A node that does not lead the collection at first, and never fails. */
  private int sender;

  /** Returns the collection that receives the requests. */
  protected abstract Id collection();

  /**
   * Returns a request that succeeds on an empty collection, and stores new data for at least two
   * minutes. A copy of it must get the same response.
   */
  protected abstract LeaderRequest<R> command(Peer sender);

  /** Returns a request that changes or removes the data of the command. */
  protected abstract LeaderRequest<?> cleanup(Peer sender, R response);

  /** Adjusts the settings of the nodes. */
  protected void configure(SimulatedRingBuilder<Kringle> builder) {}

  /** A message of replication, which no service accepts. */
  private static Message foreignRequest() {
    return new ClientMessage.Busy();
  }

  @BeforeEach
  void startRing() {
    SimulatedRingBuilder<Kringle> builder = SimulatedRing.builder().nodes(3).inlineHandlers();
    configure(builder);
    ring = builder.startIn(simulation);
    ring.run(LIMIT);
    sender = (leader() + 1) % ring.size();
  }

  @AfterEach
  void checkInvariants() {
    ring.close();
  }

  @Test
  void aDuplicateGetsTheSameResponseAndHasNoEffect() {
    List<Result<Message>> concurrent = new ArrayList<>();
    inStep(sender, () -> IntStream.range(0, 2).forEach(copy -> sendCopy(concurrent::add)));
    ring.await(() -> concurrent.size() == 2, LIMIT);
    List<String> keys = keys();

    assertThat(keys).isNotEmpty();
    assertThat(concurrent).allMatch(Result::isOk).containsOnly(await(this::sendCopy));
    assertThat(keys()).isEqualTo(keys);
  }

  @Test
  void aNewLeaderRecognizesADuplicate() {
    Message response = value(await(this::sendCopy));
    List<String> keys = keys();

    ring.crash(leader());

    assertThat(value(await(this::sendCopy))).isEqualTo(response);
    assertThat(keys()).isNotEmpty().isEqualTo(keys);
  }

  @Test
  void aNewLeaderDoesNotBlockOnTheDisk() {
    R response = value(callCommand());
    SimulatedMisses.restartCold(ring);
    long readsAtStart = SimulatedMisses.blockingReads(ring);

    ring.run(Duration.ofSeconds(20));
    LeaderRequest<?> cleanup = cleanup(self(), response);
    List<Result<?>> confirmed = new ArrayList<>();
    inStep(sender, () -> client().deliver(collection(), cleanup, confirmed::add));
    ring.await(() -> !confirmed.isEmpty(), LIMIT);

    assertThat(SimulatedMisses.blockingReads(ring)).isEqualTo(readsAtStart);
  }

  @Test
  void anUnknownRequestIsRejected() {
    Result<Message> result =
        await(done ->
            collections(sender)
                .request(collection(), foreignRequest(), RequestOptions.within(LIMIT), done));

    assertThat(failure(result).kind()).isEqualTo(Failure.Kind.INVALID);
    value(callCommand());
  }

  @Test
  void aFullDiskRejectsNewDataWithoutEffect() {
    setSpace(SpaceLevel.FULL);

    long start = simulation.now();
    assertThat(failure(callCommand()).kind()).isEqualTo(Failure.Kind.UNAVAILABLE);
    assertThat(Duration.ofNanos(simulation.now() - start)).isLessThan(Duration.ofSeconds(1));
    assertThat(keys()).isEmpty();

    setSpace(SpaceLevel.OK);
    value(callCommand());
    assertThat(keys()).isNotEmpty();
  }

  @Test
  void anUnreadableItemSuspendsOnlyItsCollection() {
    value(callCommand());
    List<Item> garbage =
        keys().stream().map(key -> new Item(key, Bytes.of(new byte[] {-1}))).toList();
    simulation.onContained(fault -> {});
    int first = leader();
    ItemCollections.Change change = new ItemCollections.Change(garbage, List.of());
    inStep(first, () -> collections(first).change(collection(), change, committed -> {}));
    ring.await(() -> items(first).equals(garbage), LIMIT);
    ring.crash(first);

    assertThat(failure(callCommand()).message()).contains("is suspended", "cannot be read");
    value(this.<Versioned>await(done -> stack(sender).records().read("key", LIMIT, done)));
    assertThat(liveNodes().mapToObj(this::items)).contains(garbage);
  }

  @Test
  void aCleanupOutlastsAnOutage() {
    R response = value(callCommand());
    List<Item> before = items(leader());
    List<Result<?>> confirmed = new ArrayList<>();
    ring.partition(List.of(sender), liveNodes().filter(node -> node != sender).boxed().toList());

    LeaderRequest<?> cleanup = cleanup(self(), response);
    inStep(sender, () -> client().deliver(collection(), cleanup, confirmed::add));
    ring.run(ServiceClient.TIMEOUT.multipliedBy(3));
    assertThat(confirmed).isEmpty();
    ring.heal();

    ring.await(() -> !confirmed.isEmpty(), LIMIT);
    assertThat(confirmed).singleElement().matches(Result::isOk);
    assertThat(items(leader())).isNotEqualTo(before);
  }

  /** Sends the command with a fixed id, as its client does in each attempt. */
  private void sendCopy(Consumer<Result<Message>> done) {
    RequestOptions options = RequestOptions.command(COMMAND_ID, LIMIT);
    collections(sender).request(collection(), command(self()), options, done);
  }

  private Result<R> callCommand() {
    return await(done -> client().call(collection(), command(self()), done));
  }

  private <T> Result<T> await(Consumer<Consumer<Result<T>>> call) {
    List<Result<T>> results = new ArrayList<>();
    inStep(sender, () -> call.accept(results::add));
    ring.await(() -> !results.isEmpty(), LIMIT);
    return results.get(0);
  }

  private static <T> T value(Result<T> result) {
    assertThat(result).isInstanceOf(Result.Ok.class);
    return ((Result.Ok<T>) result).value();
  }

  private static Failure failure(Result<?> result) {
    assertThat(result).isInstanceOf(Result.Failed.class);
    return ((Result.Failed<?>) result).failure();
  }

  private void setSpace(SpaceLevel level) {
    liveNodes().forEach(node -> RingInspector.disk(ring, node).spaceLevel(level));
    ring.run(Duration.ofSeconds(5));
  }

  private List<String> keys() {
    return items(leader()).stream().map(Item::key).toList();
  }

  /** Returns the items of the service itself, if the node leads the collection. */
  private List<Item> items(int node) {
    return collections(node).items(collection(), "", Integer.MAX_VALUE).stream()
        .filter(item -> !item.key().startsWith(Receipt.KEY_PREFIX))
        .toList();
  }

  private int leader() {
    ring.await(() -> leaders().count() == 1, LIMIT);
    return leaders().findFirst().orElseThrow();
  }

  private IntStream leaders() {
    return liveNodes().filter(node -> collections(node).term(collection()).isPresent());
  }

  private IntStream liveNodes() {
    return IntStream.range(0, ring.size()).filter(ring::isUp);
  }

  private void inStep(int node, Runnable action) {
    ring.member(node).instance().inStep(stack -> action.run());
  }

  private Peer self() {
    return stack(sender).ring().self();
  }

  private ServiceClient client() {
    return stack(sender).services().client(CollectionKind.of(collection())).orElseThrow();
  }

  private ItemCollections collections(int node) {
    return stack(node).services().collections();
  }

  private NodeStack stack(int node) {
    return ring.member(node).instance().stack();
  }
}

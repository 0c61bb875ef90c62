package io.kringle.blobs.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.BlobOptions;
import io.kringle.KringleFuture;
import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.BlobMessage.MoveName;
import io.kringle.blobs.messages.CatalogShards;
import io.kringle.node.NodeStack;
import io.kringle.replication.ItemCollections.RequestOptions;
import io.kringle.ring.Message;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A name and its blob lie in different shards, and still agree. */
@Tag("long")
class BlobNamesTest extends BlobRing {
  private static final String NAME = "model";

  private List<String> names(int node, BlobId id) {
    return get(at(node).info(id.hex())).names();
  }

  /** Moves the name as the leader of the target would, if it died right afterwards. */
  private void moveOnlyTheName(BlobId target) {
    MoveName move = new MoveName(NAME, false, Optional.empty(), Optional.of(target));
    get(
        ((LiveBlobs) at(0))
            .calls.<Message>ask((stack, done) ->
                ((NodeStack) stack)
                    .services()
                    .collections()
                    .request(
                        CatalogShards.ALL.collection(CatalogShards.of(NAME)),
                        move,
                        RequestOptions.within(LIMIT),
                        done)));
  }

  @Test
  void entriesFollowANameThroughTheCrashOfItsLeader() {
    start(5, 1);
    BlobId first = put(0, "a", BlobOptions.DEFAULT.name(NAME));
    BlobId second = put(0, "b");
    int leader = shardLeader(CatalogShards.of(NAME));
    int other = (leader + 1) % 5;

    moveOnlyTheName(second);
    ring.crash(leader);
    run(20);

    assertThat(names(other, first)).isEmpty();
    assertThat(names(other, second)).containsExactly(NAME);
  }

  @Test
  void oneOfConcurrentMovesSucceeds() {
    start(3, 2);
    List<BlobId> blobs = Stream.of("a", "b", "c").map(content -> put(0, content)).toList();

    List<KringleFuture<Boolean>> moves =
        nodes(any -> true).stream()
            .map(node ->
                at(node)
                    .compareAndSetName(NAME, Optional.empty(), Optional.of(blobs.get(node).hex())))
            .toList();

    List<Integer> winners = nodes(node -> get(moves.get(node)));
    assertThat(winners).hasSize(1);
    assertThat(nodes(node -> !names(0, blobs.get(node)).isEmpty())).isEqualTo(winners);
  }

  @Test
  void aNameThatMissedADeletionDoesNotReturnWithTheContent() {
    start(3, 3);
    BlobId id = put(0, "a");
    get(at(0).delete(id.hex()));

    moveOnlyTheName(id);
    run(1);
    put(0, "a");

    assertThat(get(at(1).resolve(NAME))).isEmpty();
  }

  @Test
  void aNameWhoseEntryIsLostReturnsWithTheContent() {
    start(3, 4);
    BlobId id = MemoryEngine.manifest("a").id();
    moveOnlyTheName(id);
    assertThat(get(at(1).resolve(NAME))).isEmpty();

    put(0, "a");

    assertThat(get(at(1).resolve(NAME))).contains(id.hex());
    run(1);
    assertThat(names(2, id)).containsExactly(NAME);
  }
}

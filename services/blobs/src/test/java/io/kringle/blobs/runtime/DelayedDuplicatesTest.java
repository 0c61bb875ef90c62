package io.kringle.blobs.runtime;

import static io.kringle.KringleException.Kind.NOT_FOUND;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.BlobOptions;
import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.BlobMessage;
import io.kringle.blobs.messages.BlobMessage.NameBlob;
import io.kringle.blobs.messages.BlobMessage.NameState;
import io.kringle.blobs.messages.BlobMessage.Put;
import io.kringle.blobs.messages.CatalogShards;
import io.kringle.blobs.messages.Manifest;
import io.kringle.common.Bytes;
import io.kringle.node.NodeStack;
import io.kringle.node.spi.CallQueue;
import io.kringle.replication.CommandId;
import io.kringle.replication.ItemCollections.RequestOptions;
import io.kringle.ring.Message;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DelayedDuplicatesTest extends BlobRing {

  private int sender;
  private BlobId blob;
  private Put put;

  @BeforeEach
  void storeBlob() {
    start(5, 1);
    sender =
        nodes(node -> node != catalogLeader("a") && node != shardLeader(CatalogShards.of("model")))
            .get(0);
    blob = put(sender, "a");
    put =
        new Put(
            get(calls().read(stack -> ((NodeStack) stack).ring().self())),
            blob,
            1,
            false,
            Optional.of("model"));
  }

  @Test
  void aPutDoesNotBringBackADeletedBlob() {
    Manifest manifest = MemoryEngine.manifest("a");
    Message begin = new BlobMessage.BeginPut(put, Bytes.of(manifest.encode()), 1);
    send(begin);
    run(3);
    assertThat(send(new BlobMessage.Publish(put))).isInstanceOf(BlobMessage.Found.class);
    get(at(sender).delete(blob.hex()));

    send(begin);
    run(3);

    assertFails(NOT_FOUND, ask(new BlobMessage.Lookup(put.origin(), blob.hex(), false, true)));
    send(new BlobMessage.Publish(put));
    assertFails(NOT_FOUND, at(sender).info(blob.hex()));
    ring.await(this::areAllDisksEmpty, LIMIT);
  }

  @Test
  void aNameDoesNotMoveAgainUnderANewLeader() {
    Message move = new NameBlob(put.origin(), 7, blob, "model", true, Optional.empty());
    send(move);
    assertThat(
            get(at(sender).compareAndSetName("model", Optional.of(blob.hex()), Optional.empty())))
        .isTrue();
    ring.crash(shardLeader(CatalogShards.of("model")));
    run(15);

    assertThat(send(move)).isEqualTo(new NameState(true, Optional.empty()));

    assertThat(get(at(sender).info(blob.hex())).names()).isEmpty();
    assertThat(get(at(sender).resolve("model"))).isEmpty();
  }

  @Test
  void aDeletionSparesALaterPut() {
    send(new BlobMessage.Delete(blob));
    put(sender, "a", BlobOptions.DEFAULT.name("model"));

    send(new BlobMessage.Delete(blob));

    assertThat(get(at(sender).resolve("model"))).contains(blob.hex());
  }

  private Message send(Message request) {
    return get(ask(request));
  }

  /** Gives all requests of a type the same id, which makes the later ones duplicates. */
  private CompletionStage<Message> ask(Message request) {
    CommandId id = new CommandId(request.getClass().getName().hashCode(), 1);
    return calls()
        .<Message>ask((stack, done) ->
            ((NodeStack) stack)
                .services()
                .collections()
                .request(
                    CatalogShards.ALL.collection(CatalogShards.of(blob)),
                    request,
                    RequestOptions.command(id, LIMIT),
                    done));
  }

  private CallQueue calls() {
    return ((LiveBlobs) at(sender)).calls;
  }
}

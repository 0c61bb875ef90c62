package io.kringle.blobs.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.blobs.messages.BlobMessage;
import io.kringle.blobs.messages.CatalogItem;
import io.kringle.blobs.messages.CatalogShards;
import io.kringle.blobs.messages.Manifest;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.Sha256;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.LocalStorage;
import io.kringle.replication.service.ClientIdentities;
import io.kringle.replication.service.ReplicatedService;
import io.kringle.replication.service.ServiceClient;
import io.kringle.replication.service.ServiceHost;
import io.kringle.replication.service.ServiceState;
import io.kringle.ring.Message;
import io.kringle.ring.UnknownFields;
import io.kringle.ring.World;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class CatalogClientTest {

  @Test
  void aManifestThatDoesNotMatchTheIdIsRejected() {
    Manifest genuine = Manifest.of(1, Sha256.newDigest().digest(new byte[] {1}));
    Manifest forged = Manifest.of(1, Sha256.newDigest().digest(new byte[] {2}));
    List<Result<Manifest>> results = new ArrayList<>();

    clientOfCatalogWith(genuine).manifest(genuine.id()).start(results::add);
    clientOfCatalogWith(forged).manifest(genuine.id()).start(results::add);

    assertThat(results)
        .map(result -> result.<Object>fold(Manifest::id, Failure::kind))
        .containsExactly(genuine.id(), Failure.Kind.CORRUPT);
  }

  /** Returns a client whose catalog responds to every request with the given manifest. */
  // Justification: the last parameter of ItemCollections.request has this type.
  @SuppressWarnings("unchecked")
  private static CatalogClient clientOfCatalogWith(Manifest manifest) {
    CatalogItem.Entry entry =
        new CatalogItem.Entry(
            manifest.id(), 1, 1, 0, List.of(), List.of(), List.of(), UnknownFields.NONE);
    Message found =
        new BlobMessage.Found(entry, 0, Optional.of(Bytes.of(manifest.encode())), List.of());
    ItemCollections catalog =
        proxy(
            ItemCollections.class,
            (self, method, arguments) -> {
              if (method.getName().equals("request")) {
                ((Consumer<Result<Message>>) arguments[3]).accept(Result.ok(found));
              }
              return method.getName().equals("storage")
                  ? proxy(LocalStorage.class, (storage, any, none) -> null)
                  : null;
            });
    World world =
        proxy(
            World.class,
            (self, method, arguments) ->
                method.isDefault() ? InvocationHandler.invokeDefault(self, method, arguments) : 0L);
    ServiceClient client =
        ReplicatedService.of(CatalogShards.KIND, context -> new ServiceState() {})
            .start(new ServiceHost(world, null, null, catalog, ClientIdentities.OPEN))
            .client();
    return new CatalogClient(client, () -> null, world);
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}

package io.kringle.beside.compare;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.Txn;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.OptionsUtil;
import io.etcd.jetcd.options.PutOption;
import java.io.InputStream;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Measures three etcd servers with default settings, through jetcd and at the leader. */
final class EtcdCluster implements Cluster {
  private final KV store;
  private final String version;

  EtcdCluster(Deployment deployment) throws Exception {
    String all = Deployment.forAllMembers(i -> "m" + i + "=http://" + deployment.peerAddress(i));
    for (int member = 0; member < MEMBERS; member++) {
      deployment.startServer(
          member,
          ("--name m%d --initial-cluster %s --listen-client-urls http://%s"
                  + " --advertise-client-urls http://%3$s --listen-peer-urls http://%s"
                  + " --initial-advertise-peer-urls http://%4$s")
              .formatted(member, all, deployment.address(member), deployment.peerAddress(member)));
    }
    String leader = Deployment.await("a leader", () -> leader(deployment));
    Client client = Client.builder().endpoints(leader).build();
    version = client.getMaintenanceClient().statusMember(leader).get().getVersion();
    store = client.getKVClient();
  }

  private static String leader(Deployment deployment) throws Exception {
    for (int member = 0; member < MEMBERS; member++) {
      String url = "http://" + deployment.address(member);
      try (InputStream metrics = URI.create(url + "/metrics").toURL().openStream()) {
        if (new String(metrics.readAllBytes(), UTF_8).contains("\netcd_server_is_leader 1")) {
          return url;
        }
      }
    }
    return null;
  }

  @Override
  public String version() {
    return "etcd " + version;
  }

  @Override
  public CompletionStage<byte[]> get(String key) {
    return store.get(bytes(key)).thenApply(found -> values(found).findFirst().orElse(null));
  }

  @Override
  public CompletionStage<?> put(String key, byte[] value) {
    return store.put(bytes(key), ByteSequence.from(value));
  }

  @Override
  public CompletionStage<?> update(String key, UnaryOperator<byte[]> change) {
    return store
        .get(bytes(key))
        .thenCompose(found -> replace(found.getKvs().get(0), change))
        .thenCompose(
            result ->
                result.isSucceeded()
                    ? CompletableFuture.completedFuture(null)
                    : update(key, change).thenApply(done -> null));
  }

  private CompletionStage<TxnResponse> replace(KeyValue old, UnaryOperator<byte[]> change) {
    ByteSequence value = ByteSequence.from(change.apply(old.getValue().getBytes()));
    return store
        .txn()
        .If(new Cmp(old.getKey(), Cmp.Op.EQUAL, CmpTarget.modRevision(old.getModRevision())))
        .Then(Op.put(old.getKey(), value, PutOption.DEFAULT))
        .commit();
  }

  @Override
  public CompletionStage<List<byte[]>> scan(String prefix, String from, int limit) {
    ByteSequence end = OptionsUtil.prefixEndOf(bytes(prefix));
    return store
        .get(bytes(from), GetOption.builder().withRange(end).withLimit(limit).build())
        .thenApply(found -> values(found).toList());
  }

  private static Stream<byte[]> values(GetResponse found) {
    return found.getKvs().stream().map(entry -> entry.getValue().getBytes());
  }

  Txn txn() {
    return store.txn();
  }

  static ByteSequence bytes(String text) {
    return ByteSequence.from(text, UTF_8);
  }
}

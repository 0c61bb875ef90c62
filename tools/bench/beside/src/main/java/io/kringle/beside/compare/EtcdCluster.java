package io.kringle.beside.compare;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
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
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import javax.net.ssl.HttpsURLConnection;

/** Measures three etcd servers, through jetcd and at the leader. */
final class EtcdCluster implements Cluster {
  /**
   * A million records exceed the default quota. etcd keeps its log in memory until a snapshot, and
   * with the default count of version 3.4, that would be a copy of all that {@link #putAll} loaded.
   */
  private static final String LIMITS = " --quota-backend-bytes 8589934592 --snapshot-count 10000";

  private final KV store;
  private final String version;

  /** Starts the servers, which use TLS for clients and among themselves if it is given. */
  EtcdCluster(Deployment deployment, Optional<ServerCertificate> tls) throws Exception {
    String scheme = tls.isPresent() ? "https://" : "http://";
    String all = Deployment.forAllMembers(i -> "m" + i + "=" + scheme + deployment.peerAddress(i));
    for (int member = 0; member < MEMBERS; member++) {
      deployment.startServer(
          member,
          ("--name m%d --initial-cluster %s --listen-client-urls %s --advertise-client-urls %3$s"
                      + " --listen-peer-urls %s --initial-advertise-peer-urls %4$s")
                  .formatted(
                      member,
                      all,
                      scheme + deployment.address(member),
                      scheme + deployment.peerAddress(member))
              + LIMITS
              + tls.map(EtcdCluster::options).orElse(""));
    }
    String leader = Deployment.await("a leader", () -> leader(deployment, scheme, tls));
    Client client = connect(leader, tls);
    version = client.getMaintenanceClient().statusMember(leader).get().getVersion();
    store = client.getKVClient();
  }

  private static Client connect(String url, Optional<ServerCertificate> tls) throws IOException {
    ClientBuilder builder = Client.builder().endpoints(url);
    if (tls.isPresent()) {
      File trusted = tls.orElseThrow().certificate().toFile();
      builder.sslContext(context -> context.trustManager(trusted));
    }
    return builder.build();
  }

  private static String leader(
      Deployment deployment, String scheme, Optional<ServerCertificate> tls) throws Exception {
    for (int member = 0; member < MEMBERS; member++) {
      String url = scheme + deployment.address(member);
      URLConnection connection = URI.create(url + "/metrics").toURL().openConnection();
      if (connection instanceof HttpsURLConnection https) {
        https.setSSLSocketFactory(tls.orElseThrow().clientContext().getSocketFactory());
      }
      try (InputStream metrics = connection.getInputStream()) {
        if (new String(metrics.readAllBytes(), UTF_8).contains("\netcd_server_is_leader 1")) {
          return url;
        }
      }
    }
    return null;
  }

  private static String options(ServerCertificate tls) {
    return (" --cert-file %s --key-file %s --peer-cert-file %1$s --peer-key-file %2$s"
            + " --peer-trusted-ca-file %1$s")
        .formatted(tls.certificate(), tls.key());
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

  /** Uses one transaction, because single puts load etcd several times more slowly. */
  @Override
  public CompletionStage<?> putAll(Map<String, byte[]> records) {
    Txn transaction = store.txn();
    records.forEach((key, value) ->
        transaction.Then(Op.put(bytes(key), ByteSequence.from(value), PutOption.DEFAULT)));
    return transaction.commit();
  }

  @Override
  public CompletionStage<?> update(String key, UnaryOperator<byte[]> change) {
    return store
        .get(bytes(key))
        .thenCompose(found -> replace(found.getKvs().get(0), change))
        .thenCompose(result ->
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

package io.kringle.beside.compare;

import io.nats.client.Connection;
import io.nats.client.Dispatcher;
import io.nats.client.ErrorListener;
import io.nats.client.JetStream;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamOptions;
import io.nats.client.JetStreamSubscription;
import io.nats.client.MessageHandler;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.PublishOptions;
import io.nats.client.PushSubscribeOptions;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.MessageInfo;
import io.nats.client.api.PublishAck;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLContext;

/**
 * Measures three NATS servers with a stream and a key-value bucket, each in files with three
 * replicas, over TLS. The client's key-value API blocks, so this class sends its requests
 * asynchronously.
 */
final class NatsCluster implements Cluster {
  private static final String BUCKET = "records";
  private static final String BUCKET_STREAM = "KV_" + BUCKET;
  private static final String SUBJECTS = "$KV." + BUCKET + ".";

  /** The error codes of a write whose expected revision is outdated. */
  private static final Set<Integer> CONFLICTS = Set.of(10071, 10164);

  private static final String CONFIGURATION =
      """
      tls { cert_file: '%s', key_file: '%s' }
      cluster {
        name: bench
        listen: '%s'
        routes: [%s]
        tls { cert_file: '%1$s', key_file: '%2$s', ca_file: '%1$s' }
      }
      """;

  private final SSLContext tls;
  private final List<Connection> connections = new ArrayList<>();
  private final Connection reads;
  private final JetStream writes;
  private final JetStream topic;

  NatsCluster(Deployment deployment) throws Exception {
    ServerCertificate certificate = ServerCertificate.create(deployment.directory());
    tls = certificate.clientContext();
    String routes = Deployment.forAllMembers(i -> "'nats://" + deployment.peerAddress(i) + "'");
    for (int member = 0; member < MEMBERS; member++) {
      Files.writeString(
          deployment.data(member).resolve("nats.conf"),
          CONFIGURATION.formatted(
              certificate.certificate(),
              certificate.key(),
              deployment.peerAddress(member),
              routes));
      deployment.startServer(
          member,
          "-c nats.conf -js -sd . -n %d -a 127.0.0.1 -p %s"
              .formatted(member, deployment.port(member)));
    }
    for (int member = 0; member < MEMBERS; member++) {
      connections.add(connect(deployment, member));
    }
    // A request that arrives before the servers have a leader gets no response.
    JetStreamOptions impatient =
        JetStreamOptions.builder().requestTimeout(Duration.ofMillis(500)).build();
    JetStreamManagement streams = connections.get(0).jetStreamManagement(impatient);
    StreamConfiguration.Builder stream = StreamConfiguration.builder().name(TOPIC).subjects(TOPIC);
    // The default retention of Kringle's topics.
    stream.maxMessages(10_000).storageType(StorageType.File).replicas(MEMBERS);
    Deployment.await("the stream", () -> streams.addStream(stream.build()));
    KeyValueConfiguration.Builder bucket = KeyValueConfiguration.builder().name(BUCKET);
    bucket.storageType(StorageType.File).replicas(MEMBERS);
    Deployment.await(
        "the bucket", () -> connections.get(0).keyValueManagement().create(bucket.build()));

    reads = connect(deployment, leader(streams, BUCKET_STREAM));
    writes = reads.jetStream();
    topic = connect(deployment, leader(streams, TOPIC)).jetStream();
    for (int member = 0; member < MEMBERS; member++) {
      subscribe(connections.get(member), deployment.deliveries(member));
    }
  }

  private Connection connect(Deployment deployment, int member) throws InterruptedException {
    Options.Builder options = Options.builder().server(deployment.address(member)).sslContext(tls);
    // Lets concurrent requests share a write to the socket.
    options
        .dontForceFlushOnRequest()
        .ignoreDiscoveredServers()
        .errorListener(new ErrorListener() {});
    return Deployment.await("NATS", () -> Nats.connect(options.build()));
  }

  private static int leader(JetStreamManagement streams, String name) throws InterruptedException {
    return Deployment.await(
        "a leader",
        () -> Integer.valueOf(streams.getStreamInfo(name).getClusterInfo().getLeader()));
  }

  /** Creates consumers until one is on the subscriber's server, which saves each message a hop. */
  private static void subscribe(Connection connection, SubscriberLog deliveries)
      throws InterruptedException {
    Dispatcher dispatcher = connection.createDispatcher();
    MessageHandler handler = message -> deliveries.accept(message.getData());
    PushSubscribeOptions ordered = PushSubscribeOptions.builder().ordered(true).build();
    Deployment.await(
        "a local consumer",
        () -> {
          JetStreamSubscription subscription =
              connection.jetStream().subscribe(TOPIC, dispatcher, handler, false, ordered);
          String server = subscription.getConsumerInfo().getClusterInfo().getLeader();
          boolean local = connection.getServerInfo().getServerName().equals(server);
          if (!local) {
            dispatcher.unsubscribe(subscription);
            connection.jetStreamManagement().deleteConsumer(TOPIC, subscription.getConsumerName());
          }
          return local;
        });
  }

  @Override
  public String version() {
    return "NATS " + reads.getServerInfo().getVersion();
  }

  @Override
  public CompletionStage<byte[]> get(String key) {
    return read(key).thenApply(MessageInfo::getData);
  }

  private CompletionStage<MessageInfo> read(String key) {
    return reads
        .request("$JS.API.DIRECT.GET." + BUCKET_STREAM + "." + SUBJECTS + key, null)
        .thenApply(response -> new MessageInfo(response, BUCKET_STREAM, true));
  }

  @Override
  public CompletionStage<?> put(String key, byte[] value) {
    return writes.publishAsync(SUBJECTS + key, value);
  }

  @Override
  public CompletionStage<PublishAck> update(String key, UnaryOperator<byte[]> change) {
    return read(key)
        .thenCompose(old ->
            writes.publishAsync(
                SUBJECTS + key,
                change.apply(old.getData()),
                PublishOptions.builder().expectedLastSubjectSequence(old.getSeq()).build()))
        .exceptionallyCompose(failure ->
            isConflict(failure) ? update(key, change) : CompletableFuture.failedStage(failure));
  }

  private static boolean isConflict(Throwable failure) {
    return failure instanceof JetStreamApiException rejected
        ? CONFLICTS.contains(rejected.getApiErrorCode())
        : failure != null && isConflict(failure.getCause());
  }

  @Override
  public CompletionStage<?> publish(byte[] message) {
    return topic.publishAsync(TOPIC, message);
  }
}

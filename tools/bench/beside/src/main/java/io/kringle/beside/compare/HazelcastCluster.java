package io.kringle.beside.compare;

import com.hazelcast.config.Config;
import com.hazelcast.config.JoinConfig;
import com.hazelcast.config.NetworkConfig;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.BuildInfoProvider;
import com.hazelcast.map.IMap;
import com.hazelcast.topic.ITopic;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/** Measures an embedded Hazelcast member, with one synchronous and one asynchronous backup. */
final class HazelcastCluster implements Cluster {
  final HazelcastInstance instance;
  private final IMap<String, byte[]> map;
  private final ITopic<byte[]> topic;

  HazelcastCluster(Deployment deployment, int member) throws IOException, InterruptedException {
    if (member == 0) {
      deployment.startOtherJvms();
    }
    Config config = new Config();
    config.setProperty("hazelcast.logging.type", "none");
    config.setProperty("hazelcast.phone.home.enabled", "false");
    config.setProperty("hazelcast.socket.bind.any", "false");
    NetworkConfig network = config.getNetworkConfig();
    network.setPort(Integer.parseInt(deployment.port(member))).setPortAutoIncrement(false);
    network.getInterfaces().setEnabled(true).addInterface("127.0.0.1");
    JoinConfig join = network.getJoin();
    join.getAutoDetectionConfig().setEnabled(false);
    join.getMulticastConfig().setEnabled(false);
    join.getTcpIpConfig().setEnabled(true).addMember(Deployment.forAllMembers(deployment::address));
    config.getMapConfig("records").setBackupCount(1).setAsyncBackupCount(1);

    instance = Hazelcast.newHazelcastInstance(config);
    Deployment.await("three members", () -> instance.getCluster().getMembers().size() == MEMBERS);
    map = instance.getMap("records");
    topic = instance.getTopic(TOPIC);
    SubscriberLog deliveries = deployment.deliveries(member);
    topic.addMessageListener(message -> deliveries.accept(message.getMessageObject()));
  }

  @Override
  public String version() {
    return "Hazelcast " + BuildInfoProvider.getBuildInfo().getVersion();
  }

  @Override
  public CompletionStage<byte[]> get(String key) {
    return map.getAsync(key);
  }

  @Override
  public CompletionStage<?> put(String key, byte[] value) {
    return map.setAsync(key, value);
  }

  /** Blocks, because {@code replace} has no asynchronous form. */
  @Override
  public CompletionStage<?> update(String key, UnaryOperator<byte[]> change) {
    byte[] old = map.get(key);
    while (!map.replace(key, old, change.apply(old))) {
      old = map.get(key);
    }
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletionStage<?> publish(byte[] message) {
    return topic.publishAsync(message);
  }
}

package io.kringle.beside;

import com.hazelcast.config.Config;
import com.hazelcast.config.JoinConfig;

/** Configures the Hazelcast nodes of a benchmark to use only the loopback interface. */
public final class HazelcastLoopback {
  private HazelcastLoopback() {}

  /** Configures a member, which joins the one at {@code address} if that is not empty. */
  public static Config config(String address) {
    Config config = new Config();
    config.setProperty("hazelcast.logging.type", "none");
    config.setProperty("hazelcast.phone.home.enabled", "false");
    config.setProperty("hazelcast.socket.bind.any", "false");
    config.getNetworkConfig().setPort(0).getInterfaces().setEnabled(true).addInterface("127.0.0.1");
    JoinConfig join = config.getNetworkConfig().getJoin();
    join.getAutoDetectionConfig().setEnabled(false);
    join.getMulticastConfig().setEnabled(false);
    join.getTcpIpConfig().setEnabled(true);
    if (!address.isEmpty()) {
      join.getTcpIpConfig().setRequiredMember(address);
    }
    return config;
  }
}

package io.kringle.node.config;

import io.kringle.common.settings.SettingsReader;
import io.kringle.node.spi.FeatureSettings;
import io.kringle.node.spi.MemberSettings;
import io.kringle.replication.ReplicationConfig;
import io.kringle.ring.membership.RingConfig;
import io.kringle.routing.secure.SecureRoutingConfig;
import io.kringle.transport.nat.NatConfig;
import io.kringle.transport.nat.RelayConfig;
import java.time.Duration;

/**
 * The settings of the protocol layers of a node.
 *
 * @param defence the protection against hostile nodes; derived from the security mode
 */
public record StackConfig(
    RingConfig ring,
    ReplicationConfig replication,
    FeatureSettings features,
    SecureRoutingConfig defence,
    NatConfig nat,
    RelayConfig relay) {
  /** The defaults of {@code reference.conf}. */
  public static final StackConfig DEFAULT = read(new SettingsReader(SettingsReader.REFERENCE));

  static StackConfig read(SettingsReader reader) {
    return new StackConfig(
        reader.read("ring.", RingConfig.DEFAULT),
        reader.read("replication.", ReplicationConfig.DEFAULT),
        FeatureSettings.read(reader),
        SecureRoutingConfig.NONE,
        reader.read("nat.", NatConfig.DEFAULT),
        reader.read("relay.", RelayConfig.DEFAULT));
  }

  /** Returns a copy with other settings of replication. */
  public StackConfig withReplication(ReplicationConfig changed) {
    return new StackConfig(ring, changed, features, defence, nat, relay);
  }

  /** Returns a copy in which {@code changed} replaces a feature's settings of the same type. */
  public StackConfig withFeature(Record changed) {
    return new StackConfig(ring, replication, features.with(changed), defence, nat, relay);
  }

  /** Returns the layers' settings with the node-wide settings applied. */
  public static StackConfig of(NodeConfig node) {
    StackConfig layers = node.layers();
    String zone = layers.features.get(MemberSettings.class).zone().orElse("");
    return new StackConfig(
        layers.ring.withJoinTimeout(node.startTimeout()).withZone(zone),
        layers.replication.with(node.replicas(), stop(node)).withExpect(node.expect()),
        layers.features,
        layers.defence,
        layers.nat,
        layers.relay);
  }

  /** Returns a copy with another {@code ring.resume-alone}. */
  public StackConfig withResumeAlone(Duration time) {
    return new StackConfig(ring.withResumeAlone(time), replication, features, defence, nat, relay);
  }

  /** Returns a copy for a node in another zone. */
  public StackConfig withZone(String zone) {
    return new StackConfig(ring.withZone(zone), replication, features, defence, nat, relay);
  }

  /** Returns a copy with another protection against hostile nodes. */
  public StackConfig withDefence(SecureRoutingConfig chosen) {
    return new StackConfig(ring, replication, features, chosen, nat, relay);
  }

  /** Returns a copy with other limits of relaying. */
  public StackConfig withRelay(RelayConfig changed) {
    return new StackConfig(ring, replication, features, defence, nat, changed);
  }

  /** Leaves a fifth of the stop timeout for the last checkpoint and the reply. */
  private static ReplicationConfig.Stop stop(NodeConfig node) {
    Duration within = node.stopTimeout().multipliedBy(4).dividedBy(5);
    return new ReplicationConfig.Stop(within, node.keepPlace());
  }
}

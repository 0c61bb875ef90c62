package io.kringle.peers.runtime;

import io.kringle.KringlePeers;
import io.kringle.common.access.Role;
import io.kringle.common.settings.SettingsReader;
import io.kringle.node.spi.Feature;
import io.kringle.node.spi.FeatureRuntime;
import io.kringle.node.spi.Layer;
import io.kringle.node.spi.LayerContext;
import io.kringle.node.spi.NodeContext;
import io.kringle.peers.PeersConfig;
import io.kringle.peers.messages.ChannelMessage;
import io.kringle.peers.protocol.Introduction;
import io.kringle.peers.protocol.PeersLayer;
import io.kringle.ring.Requirement;
import io.kringle.ring.Schema;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Installs messages between peers in a node. Its type numbers are 890 to 899. */
public final class PeersFeature implements Feature {

  @Override
  public int order() {
    return 700;
  }

  @Override
  public void messages(Schema schema) {
    schema
        .add(890, ChannelMessage.Open.class)
        .add(891, ChannelMessage.Opened.class)
        .add(892, ChannelMessage.Data.class)
        .add(893, ChannelMessage.Handled.class)
        .add(894, ChannelMessage.Poll.class)
        .add(895, ChannelMessage.Progress.class)
        .add(896, ChannelMessage.Close.class)
        .add(897, ChannelMessage.Reset.class)
        .add(898, Introduction.class)
        .add(899, ChannelMessage.Denied.class)
        .allowFromClients(ChannelMessage.Open.class, open -> Requirement.ring(Role.PUBLISH))
        .onDenial(
            ChannelMessage.Open.class,
            (open, reason) -> new ChannelMessage.Denied(open.channel(), reason))
        // These belong to a channel that its sender was permitted to open.
        .allowFromAllClients(
            ChannelMessage.Opened.class,
            ChannelMessage.Denied.class,
            ChannelMessage.Data.class,
            ChannelMessage.Handled.class,
            ChannelMessage.Poll.class,
            ChannelMessage.Progress.class,
            ChannelMessage.Close.class,
            ChannelMessage.Reset.class)
        // The addresses are hints for reaching the sender only, and a handshake verifies them.
        .allowFromClients(Introduction.class, introduction -> Requirement.NONE);
  }

  @Override
  public List<Record> settings(SettingsReader reader) {
    return List.of(reader.read("peers.", PeersConfig.class));
  }

  @Override
  public List<String> operations() {
    return List.of("peer_send", "peer_request");
  }

  @Override
  public List<Class<?>> onDemandApis() {
    return List.of(KringlePeers.class);
  }

  @Override
  public boolean hasFiles(Path dataDirectory) {
    return Files.exists(dataDirectory.resolve(PeerDirectoryFile.NAME));
  }

  @Override
  public Layer layer(LayerContext context) {
    return new PeersLayer(
        context.world(), context.nodes()::find, context.settings().get(PeersConfig.class));
  }

  @Override
  public FeatureRuntime runtime(NodeContext context) {
    return new LivePeers(context);
  }
}

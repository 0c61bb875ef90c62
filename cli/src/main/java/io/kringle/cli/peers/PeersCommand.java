package io.kringle.cli.peers;

import io.kringle.PeerInfo;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.support.TerminalEscapes;
import io.kringle.cli.support.TextTable;
import io.kringle.http.model.HttpJson;
import io.kringle.peers.http.PeerListing;
import io.kringle.peers.http.PeerPaths;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Lists the peers of a node, after remembering or forgetting one. */
@Command(
    name = "peers",
    description = {
      "List a node's peers, and how it reaches them.",
      "Shows the path to each peer (direct, punched or relayed) and its round trip."
    })
public final class PeersCommand implements Runnable {
  @Mixin private final ClientOptions node = new ClientOptions();

  @Option(
      names = "--remember",
      paramLabel = "ID",
      description = "Keep this peer's addresses across restarts, and stay connected to it.")
  private Optional<String> remember = Optional.empty();

  @Option(
      names = "--forget",
      paramLabel = "ID",
      description = "Forget this peer; exit 3 if it is not remembered.")
  private Optional<String> forget = Optional.empty();

  @Override
  public void run() {
    forget.ifPresent(id -> node.singleClient().delete(PeerPaths.PEER, id).send());
    remember.ifPresent(id -> node.singleClient().put(PeerPaths.PEER, id).send());
    node.print(node.singleClient().get(PeerPaths.PEERS), PeerListing.class, PeersCommand::format);
  }

  private static String format(PeerListing listing) {
    TextTable table = new TextTable("NODE", "PATH", "ROUND TRIP", "REMEMBERED", "ADDRESSES");
    for (PeerInfo peer : listing.peers()) {
      table.add(
          peer.id(),
          HttpJson.name(peer.path()),
          peer.roundTrip()
              .map(time -> String.format(Locale.ROOT, "%.1f ms", time.toNanos() / 1e6))
              .orElse("-"),
          peer.remembered() ? "yes" : "no",
          TerminalEscapes.text(String.join(", ", peer.addresses())));
    }
    return listing.peers().isEmpty() ? "no peers" : table.toString();
  }
}

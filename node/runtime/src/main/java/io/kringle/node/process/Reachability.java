package io.kringle.node.process;

import io.kringle.common.io.Logs;
import io.kringle.node.config.NodeConfig;
import io.kringle.node.files.DataDirectory;
import io.kringle.node.files.UnreachableFile;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.transport.identity.PeerAuthenticator.Mode;
import java.util.Optional;
import org.slf4j.Logger;

/**
 * Decides what a node does if others cannot connect to it ({@code kringle.nat.when-unreachable}). A
 * node with replicas never becomes a client, because its replica groups count on it.
 */
final class Reachability {
  private static final Logger LOG = Logs.get(Reachability.class);

  private final NodeConfig config;
  private final String policy;
  private final Endpoint address;
  private final Optional<UnreachableFile> file;
  private volatile Optional<String> unreachable = Optional.empty();
  private volatile Optional<String> warning = Optional.empty();

  /** The settings of the next instance, which are those of a client after a fallback to one. */
  private volatile NodeConfig role;

  private boolean hasReplicas;

  /**
   * A failed dial-back.
   *
   * @param certain whether nothing, or another program, listens at the address
   */
  record CutOff(boolean certain, String reason) {}

  Reachability(NodeConfig config) {
    this.config = config;
    role = config;
    policy = config.layers().nat().whenUnreachable();
    address = config.advertise().orElse(config.listen());
    file = config.data().map(UnreachableFile::new);
  }

  /** Resumes the role of the last run. Must be called before the storage is opened. */
  void opened(DataDirectory directory) {
    hasReplicas = directory.holdsRecords() && directory.identity().ringId().isPresent();
    if (mayFallBack() && (policy.equals("member") || !directory.holdsRecords())) {
      file.flatMap(note -> note.read(address)).ifPresent(this::become);
    }
  }

  private boolean mayFallBack() {
    return unreachable.isEmpty()
        && !config.client()
        && !policy.equals("fail")
        && !config.security().mode().equals(Optional.of(Mode.PUBLIC))
        && (policy.equals("member") || !hasReplicas);
  }

  /** Changes the role after a failed join, if the settings allow that; returns whether it did. */
  boolean fallBack(CutOff cutOff) {
    // A name that cannot be dialled may merely be late or stale.
    boolean isMeantToStore =
        cutOff.certain() || address.isName() || config.expect() > 0 || config.mayStartRing();
    if (!mayFallBack() || (policy.equals("auto") && isMeantToStore)) {
      return false;
    }
    file.ifPresent(note -> note.write(address, cutOff.reason()));
    become(cutOff.reason());
    return true;
  }

  private void become(String reason) {
    unreachable = Optional.of(reason);
    if (policy.equals("member")) {
      LOG.info("this member is reached through relays, because the others {}", reason);
      return;
    }
    role = config.asClient();
    String remedy = file.map(note -> "delete " + note.path() + " and restart").orElse("restart");
    warning =
        Optional.of(
            "this node runs as a client and stores nothing, because the members %s; if that is intended, set kringle.client (--client); otherwise correct kringle.advertise or the firewall, then %s"
                .formatted(reason, remedy));
    warning.ifPresent(LOG::warn);
  }

  /** Returns the settings of the next instance. */
  NodeConfig config() {
    return role;
  }

  /** Returns what the next instance advertises; empty for its listening address. */
  Optional<Endpoint> advertised(Id id) {
    if (role.client()) {
      return Optional.of(Endpoint.ofClient(id));
    }
    return unreachable.map(any -> Endpoint.ofUnreachableMember(id)).or(config::advertise);
  }

  /** Returns the warning for the node's health. Thread-safe. */
  Optional<String> warning() {
    return warning;
  }
}

package io.kringle.cli.security;

import io.kringle.cli.support.ArgumentChecks;
import io.kringle.ring.Id;
import io.kringle.transport.identity.RingKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Issues and records the certificates of nodes that move to another id. */
public final class MoveCertificates {

  @Mixin private final RingKeyFile file = new RingKeyFile();

  @Option(
      names = "--expires",
      paramLabel = "TIME",
      description = "Lifetime of the new certificates. Default: 90d.")
  private Duration expires = Duration.ofDays(90);

  /** Returns a certificate like a node's current one, with its name, tags and hosts. */
  public String issue(String current, Id target) {
    RingKey key = file.read();
    RingKey.Admission admission =
        ArgumentChecks.parsed(() -> key.moved(current, target, expires, Instant.now()));
    RingKey.Admitted issued = key.admit(admission, Instant.now());
    file.record(RingKeyFile.Issued.of(issued, admission.node()));
    return issued.pem();
  }

  /**
   * Records again the certificates of members whose move has failed, because a renewal takes the id
   * from a node's last record.
   */
  public void recordCurrent(Collection<String> memberIds) {
    Map<String, RingKeyFile.Issued> last = new HashMap<>();
    Map<String, RingKeyFile.Issued> inUse = new HashMap<>();
    for (RingKeyFile.Issued issued : file.allIssued()) {
      last.put(issued.node(), issued);
      if (memberIds.contains(issued.id())) {
        inUse.put(issued.node(), issued);
      }
    }
    inUse.values().stream().filter(each -> !last.containsValue(each)).forEach(file::record);
  }
}

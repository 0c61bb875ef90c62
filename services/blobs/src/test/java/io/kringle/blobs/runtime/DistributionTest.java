package io.kringle.blobs.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A distribution leaves out no node silently. */
class DistributionTest extends BlobRing {
  @Test
  @Tag("integration")
  void aSilentNodeWithUnknownTagsIsReportedAsFailed() {
    start(4, 1);
    String blob = put(0, "a").hex();
    int client = ring.addClient();
    run(10);
    String silent = ring.node(3).id();
    ring.crash(3);

    assertThat(get(at(client).distribute(blob, "gpu")))
        .singleElement()
        .matches(each -> each.node().id().equals(silent) && each.failure().isPresent());
  }
}

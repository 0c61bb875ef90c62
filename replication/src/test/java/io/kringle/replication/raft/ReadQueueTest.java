package io.kringle.replication.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.replication.messages.ClientMessage;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ReadQueueTest {
  private String caller = "greedy";
  private final ReadQueue reads = new ReadQueue(() -> caller);
  private final List<ClientMessage.Reply> rejections = new ArrayList<>();

  private int flood() {
    rejections.clear();
    while (rejections.isEmpty()) {
      reads.add(done -> {}, 0, rejections::add);
    }
    return reads.size();
  }

  @Test
  void aTokenLeavesRoomForOthersAndRegainsItsShareWhenItsReadsAreServed() {
    int alone = flood();
    caller = "modest";
    assertThat(flood()).isGreaterThan(alone + 1_000);

    reads.serve(1, 0);
    caller = "greedy";
    assertThat(flood()).isEqualTo(alone);
  }
}

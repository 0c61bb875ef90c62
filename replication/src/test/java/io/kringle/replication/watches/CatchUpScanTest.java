package io.kringle.replication.watches;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.replication.context.ManualWorld;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.watches.WatchMessage.Change;
import io.kringle.replication.watches.WatchMessage.WatchReply;
import io.kringle.replication.watches.WatchMessage.WatchRequest;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class CatchUpScanTest {
  private static final long TARGET = 9;

  private final ManualWorld world = new ManualWorld();
  private final List<WatchRequest> reads = new ArrayList<>();
  private final List<ClientMessage.Reply> replies = new ArrayList<>();

  private CatchUpScan slowScanFrom(Id at) {
    WatchRequest request = new WatchRequest(at, Id.ZERO, "", false, false, 1, 0, false, "", 500);
    CatchUpScan scan =
        new CatchUpScan(world, request, (next, done) -> reads.add(next), replies::add);
    world.run(CatchUpScan.TIME_LIMIT);
    return scan;
  }

  private static WatchReply upTo(Id end, String... keys) {
    List<Change> changes =
        Stream.of(keys)
            .map(key -> new Change(key, 1, false, Optional.empty(), Optional.empty(), 0))
            .toList();
    return new WatchReply(end, Id.ZERO, TARGET, false, false, changes, Optional.empty());
  }

  private static Id borderBefore(String key) {
    return Id.ofHex(Id.ofKey(key).toString().substring(0, 4) + "0".repeat(36));
  }

  @Test
  void aSlowScanEndsAtABorderAndLeavesTheLaterChangesToTheNextPoll() {
    boolean isAFirst = Id.ofKey("a").compareTo(Id.ofKey("b")) < 0;
    String first = isAFirst ? "a" : "b";
    String second = isAFirst ? "b" : "a";

    slowScanFrom(Id.ZERO).take(upTo(Id.ofKey(second).next(), first, second));

    assertThat(replies).containsExactly(upTo(borderBefore(second), first));
  }

  @Test
  void aSlowScanThatHasPassedNoBorderContinuesWithTheSameTarget() {
    Id end = Id.ofKey("a").next();

    slowScanFrom(borderBefore("a")).take(upTo(end, "a"));
    world.run(Duration.ZERO);

    assertThat(replies).isEmpty();
    assertThat(reads)
        .containsExactly(new WatchRequest(end, Id.ZERO, "", false, false, 1, TARGET, false, "", 0));
  }

  @Test
  void aFailureAfterSomeChunksAdvancesNoWatcher() {
    CatchUpScan scan = slowScanFrom(borderBefore("a"));

    scan.take(upTo(Id.ofKey("a").next(), "a"));
    scan.take(ClientMessage.NotLeader.UNKNOWN);

    assertThat(replies).containsExactly(ClientMessage.NotLeader.UNKNOWN);
  }
}

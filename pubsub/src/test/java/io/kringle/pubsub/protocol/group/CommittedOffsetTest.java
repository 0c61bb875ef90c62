package io.kringle.pubsub.protocol.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Bytes;
import io.kringle.pubsub.GroupName;
import io.kringle.ring.Id;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

/** A group's place as it is written, and where. */
class CommittedOffsetTest {

  @Property(tries = 200)
  void roundTripsThroughBytes(
      @ForAll long low, @ForAll @Size(max = 50) List<Long> done, @ForAll boolean isQuiet) {
    CommittedOffset place = new CommittedOffset(low, done, new TreeMap<>(), isQuiet, 0);
    assertThat(CommittedOffset.of(place.toBytes())).contains(place);
  }

  @Test
  void rejectsTruncatedBytesAndUnknownFormat() {
    byte[] bytes = new CommittedOffset(2, List.of(3L), new TreeMap<>(), false, 0).toBytes().array();
    for (int length = 0; length < bytes.length; length++) {
      assertThat(CommittedOffset.of(Bytes.of(Arrays.copyOf(bytes, length)))).isEmpty();
    }
    bytes[0]++;
    assertThat(CommittedOffset.of(Bytes.of(bytes))).isEmpty();
  }

  @Test
  void ledgerIdsAreUniqueAcrossGroupsAndTopics() {
    List<Id> ids =
        List.of(
            new GroupName("a", "bc").ledger(),
            new GroupName("ab", "c").ledger(),
            new GroupName("a", "b").ledger(),
            Id.ofKey("a"),
            Id.ofKey("abc"),
            Id.ofKey("\u00ffa\u00ffbc"));
    assertThat(ids).doesNotHaveDuplicates();
  }
}

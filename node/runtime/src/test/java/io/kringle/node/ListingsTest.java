package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ClientList;
import io.kringle.MemberList;
import io.kringle.RingMember;
import io.kringle.common.Result;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Counts how often repeated listings ask all members. */
final class ListingsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final VirtualRing ring = new VirtualRing(1);
  private final Listings listings =
      new Listings(
          ring.stack(0).services().world(),
          this::walk,
          (members, timeout, done) -> done.accept(new ClientList(List.of(), false)));
  private int size = 1_500;
  private int walks;

  private void walk(
      NodeMessage.DescribeNode request, Duration timeout, Consumer<Result<MemberList>> done) {
    walks++;
    RingMember member = ring.node(0).members().self();
    done.accept(Result.ok(new MemberList(Collections.nCopies(size, member), List.of(), false)));
  }

  private void page(boolean isFirst) {
    listings.members(isFirst, TIMEOUT, result -> {});
  }

  @Test
  void aFirstPageAlwaysAsksTheMembersAndLaterPagesDoNot() {
    page(true);
    page(false);
    assertThat(walks).isEqualTo(1);

    page(true);
    assertThat(walks).isEqualTo(2);
  }

  @Test
  void pollingForResourcesAndClientsAsksALargeRingOncePerInterval() {
    for (int second = 0; second < 50; second++) {
      listings.resources(Role.READ, Grant.ALL, TIMEOUT, result -> {});
      listings.clients(TIMEOUT, result -> {});
      ring.run(1);
    }

    assertThat(MemberList.pollInterval(size)).hasSeconds(30);
    assertThat(walks).isEqualTo(2 + 2);
  }

  @Test
  void rolesDoNotShareAListing() {
    listings.resources(Role.MONITOR, Grant.ALL, TIMEOUT, result -> {});
    listings.resources(Role.READ, Grant.ALL, TIMEOUT, result -> {});

    assertThat(walks).isEqualTo(2);
  }

  @Test
  void aSmallRingIsAskedEachTime() {
    size = 100;
    page(true);
    page(false);

    assertThat(walks).isEqualTo(2);
  }
}

package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.KringleException;
import io.kringle.MemberList;
import io.kringle.MemberPage;
import io.kringle.NodeInfo;
import io.kringle.RingHealth;
import io.kringle.RingMember;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Reads the members of a ring in small pages. */
final class MemberPagesTest {
  private final VirtualRing ring = new VirtualRing(7);

  /** Asks the first two nodes in turn. */
  private List<MemberPage> pages(int limit) {
    List<MemberPage> pages = new ArrayList<>();
    Optional<String> after = Optional.empty();
    do {
      MemberPage page = ring.get(ring.node(pages.size() % 2).members().page(after, limit));
      pages.add(page);
      after = page.next();
    } while (after.isPresent());
    return pages;
  }

  @Test
  void pagesHaveEachMemberAndArcOnceWhicheverNodeIsAsked() {
    MemberList all = ring.get(ring.node(0).members().list());
    List<String> ids = all.members().stream().map(RingMember::id).sorted().toList();

    for (int limit : List.of(1, 3, 7)) {
      List<MemberPage> pages = pages(limit);
      assertThat(pages).hasSize((7 + limit - 1) / limit);
      assertThat(pages).flatMap(MemberPage::members).map(RingMember::id).isEqualTo(ids);
      assertThat(pages).flatMap(MemberPage::reports).map(NodeInfo::id).isEqualTo(ids);
      assertThat(pages)
          .flatMap(MemberPage::arcs)
          .map(NodeInfo.Replica::number)
          .isEqualTo(all.arcs().stream().map(NodeInfo.Replica::number).toList());
      assertThat(pages).allMatch(page -> page.total() == 7 && !page.partial());
    }
  }

  @Test
  void theFirstPageHasTheVerdictOnTheMembersOfLaterPages() {
    MemberPage before = pages(1).get(0);
    assertThat(before.health().state()).isEqualTo(RingHealth.State.OK);
    ring.crash(before.members().get(0).id().equals(ring.node(3).id()) ? 4 : 3);

    MemberPage first = ring.get(ring.node(0).members().page(Optional.empty(), 1));

    assertThat(first.members()).allMatch(member -> member.state() == RingMember.State.UP);
    assertThat(first.health().state()).isNotEqualTo(RingHealth.State.OK);
  }

  @Test
  void aGapIsInOnePage() {
    ring.crash(3, 4, 5);
    MemberList all = ring.get(ring.node(0).members().list());
    assertThat(all.gaps()).isNotEmpty();

    List<MemberPage> pages = new ArrayList<>(List.of(all.page(Optional.empty(), 2)));
    for (int i = 0; pages.get(i).next().isPresent(); i++) {
      pages.add(all.page(pages.get(i).next(), 2));
    }

    assertThat(pages).flatMap(MemberPage::gaps).isEqualTo(all.gaps());
  }

  @Test
  void aMalformedCursorOrLimitIsInvalid() {
    assertThat(ring.failure(ring.node(0).members().page(Optional.of("x"), 1)).kind())
        .isEqualTo(KringleException.Kind.INVALID);
    assertThat(ring.failure(ring.node(0).members().page(Optional.empty(), 0)).kind())
        .isEqualTo(KringleException.Kind.INVALID);
  }
}

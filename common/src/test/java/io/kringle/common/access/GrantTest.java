package io.kringle.common.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class GrantTest {
  private final Grant shop =
      new Grant(
          "1",
          "shop",
          EnumSet.of(Role.READ),
          List.of("shop/", "basket"),
          List.of(),
          Optional.empty());

  @Test
  void aKeyHasToBeginWithOneOfThePrefixes() {
    assertThat(shop.keyDenial(Role.READ, "shop/1")).isEmpty();
    assertThat(shop.keyDenial(Role.READ, "baskets")).isEmpty();
    assertThat(shop.keyDenial(Role.READ, "shop"))
        .contains("the token 'shop' permits keys that begin with 'shop/' or 'basket', not 'shop'");
    assertThat(shop.keyDenial(Role.READ, ""))
        .hasValueSatisfying(reason -> assertThat(reason).endsWith("not all"));
  }

  @Test
  void tokenWithOnlyKeyPrefixesPermitsNoTopics() {
    assertThat(shop.topicDenial(Role.READ, "shop/1"))
        .contains("the token 'shop' permits no topics, not 'shop/1'");
  }

  @Test
  void matchingPrefixStillRequiresRole() {
    assertThat(shop.keyDenial(Role.WRITE, "shop/1"))
        .contains("the token 'shop' lacks the role write");
    assertThat(shop.denial(Role.READ)).isEmpty();
  }

  /** Else it could make a token without prefixes for itself. */
  @Test
  void prefixRestrictedAdminCannotAdministerRing() {
    Grant some =
        new Grant("1", "some", EnumSet.of(Role.ADMIN), Grant.ALL, List.of("a"), Optional.empty());
    Grant all =
        new Grant("1", "all", EnumSet.of(Role.ADMIN), Grant.ALL, Grant.ALL, Optional.empty());

    assertThat(some.topicDenial(Role.WORK, "ab")).isEmpty();
    assertThat(some.ringDenial(Role.ADMIN))
        .contains(
            "this operation needs a token with access to all keys and topics, but the token 'some'"
                + " is restricted to certain prefixes");
    assertThat(all.ringDenial(Role.ADMIN)).isEmpty();
  }

  @Test
  void noGrantPermitsInternalKeys() {
    assertThat(Grant.OPEN.keyDenial(Role.READ, ".kringle/tokens")).isPresent();
    assertThat(Grant.OPEN.keyDenial(Role.READ, ".kringles")).isEmpty();
  }

  @Test
  void deadLettersNeedThePermissionOfTheirSourceTopic() {
    Grant orders =
        new Grant("1", "o", EnumSet.of(Role.READ), List.of(), List.of("orders"), Optional.empty());

    assertThat(orders.topicDenial(Role.READ, "dead-letters/g/orders")).isEmpty();
    assertThat(orders.topicDenial(Role.READ, "dead-letters/h/dead-letters/g/orders")).isEmpty();
    assertThat(orders.topicDenial(Role.READ, "dead-letters/orders/wages")).isPresent();
    assertThat(orders.topicDenial(Role.READ, "dead-letters/orders")).isPresent();
    assertThat(orders.nameDenial(Role.READ, "dead-letters/g/orders")).isPresent();
  }

  @Test
  void aDenialAbbreviatesALongKey() {
    assertThat(shop.keyDenial(Role.READ, "x".repeat(41)).orElseThrow())
        .endsWith("not '" + "x".repeat(40) + "…'");
  }

  @Test
  void rolesAreNamedInLowerCase() {
    assertThat(Role.of("publish")).contains(Role.PUBLISH);
    assertThat(Role.of("PUBLISH")).isEmpty();
  }
}

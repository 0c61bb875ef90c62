package io.kringle.transport.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.kringle.common.io.Pem;
import io.kringle.ring.Id;
import io.kringle.transport.identity.CertificateVerdict.Proven;
import io.kringle.transport.identity.CertificateVerdict.Unproven;
import io.kringle.transport.identity.RingKey.Admission;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The powers of a group credential, and their limits. */
class GroupCredentialTest {
  private static final Duration DAY = Duration.ofDays(1);

  private final Instant now = Instant.now();
  private final RingKey ring = RingKey.create("ring", now);
  private final Issuers issuers = new Issuers(List.of(ring.certificate()));
  private final Revocations revocations = new Revocations();
  private final SigningKey group = SigningKey.create();
  private final SigningKey member = SigningKey.create();
  private final String credential = issue(ring);
  private final X509Certificate ofGroup = Pem.certificates(credential).get(0);

  private String issue(RingKey by) {
    return by.admitGroup(
            group, Admission.of(group.publicHalf(), Optional.empty(), "shop", DAY), now)
        .pem();
  }

  private CertificateVerdict check(X509Certificate... chain) {
    return issuers.check(List.of(chain), revocations, now);
  }

  private String rejection(String shown, Instant at) {
    List<X509Certificate> chain = Credentials.ofGroup(member, shown).chain();
    return ((Unproven) issuers.check(chain, revocations, at)).reason();
  }

  private X509Certificate signed(SigningKey by, SigningKey key, boolean isIssuer, String uri) {
    return Certificates.sign(
        new Certificates.Content(
            "shop",
            "shop",
            key.publicHalf(),
            Instant.EPOCH,
            Certificates.NEVER,
            isIssuer,
            List.of(uri),
            List.of()),
        by);
  }

  @Test
  void aMemberHasTheIdOfItsKeyAndTheExpiryOfItsGroupWhateverItsCertificateSays() {
    X509Certificate forged = signed(group, member, false, Certificates.NODE + Id.ofKey("victim"));

    Proven proven = (Proven) check(forged, ofGroup);

    assertThat(proven.id()).isEqualTo(member.id());
    assertThat(proven.name()).isEqualTo("shop");
    assertThat(proven.until()).isEqualTo(ofGroup.getNotAfter().toInstant());
  }

  @Test
  void onlyTheKeyOfTheGroupAdmitsMembers() {
    SigningKey other = SigningKey.create();
    X509Certificate node = signed(other, member, false, Certificates.NODE + member.id());
    X509Certificate subgroup = signed(group, other, false, GroupCredential.URI);
    X509Certificate authority = signed(group, other, true, "kringle:any");

    assertThat(
            List.of(
                check(node, ofGroup),
                check(node, subgroup, ofGroup),
                check(node, authority, ofGroup),
                check(ofGroup)))
        .allMatch(Unproven.class::isInstance);
  }

  @Test
  void aGroupCannotRevokeEvenWhereItsCredentialIsTrusted() {
    Revocation forged = Revocation.sign(member.publicText(), now, group);

    assertThat(revocations.add(List.of(forged), Credentials.ofGroup(member, credential).issuers()))
        .isEmpty();
  }

  @Test
  void aRejectionNamesTheGroupAndTheCause() {
    String prefix = "the credential of the group 'shop' ";
    assertThat(rejection(credential, now.plus(DAY).plusSeconds(1)))
        .startsWith(prefix + "expired at");
    assertThat(rejection(issue(RingKey.create("other", now)), now))
        .startsWith(prefix + "belongs to another ring");

    revocations.add(List.of(ring.revoke(group.publicHalf(), now)), issuers);
    assertThat(rejection(credential, now)).isEqualTo(prefix + "was revoked");
  }

  @Test
  void otherFilesAreNoCredentials() {
    String node =
        ring.admit(Admission.of(member.publicHalf(), Optional.empty(), "a", DAY), now).pem();
    String withoutKey = Certificates.toPem(List.of(ofGroup, ring.certificate()));
    String withoutRing = group.toPem() + Certificates.toPem(List.of(ofGroup));

    for (String text :
        List.of(
            "",
            ring.toPem(),
            member.toPem() + node,
            withoutKey,
            member.toPem() + withoutKey,
            withoutRing)) {
      assertThatIllegalArgumentException().isThrownBy(() -> Credentials.ofGroup(member, text));
    }
  }
}

package io.kringle.node;

import io.kringle.Kringle;
import io.kringle.KringleBuilder;
import io.kringle.auth.Tokens;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.node.files.NodeKeyFile;
import io.kringle.testkit.Await;
import io.kringle.transport.identity.RingKey;
import io.kringle.transport.identity.SigningKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.ObjIntConsumer;

/** Runs real members with certificates, and configures clients with access tokens. */
final class SecuredRing implements AutoCloseable {
  private final List<Kringle> members = new ArrayList<>();
  private final Path certificate;

  SecuredRing(Path directory, int size) {
    this(directory, size, (builder, number) -> {});
  }

  /** {@code configure} adds the settings of the member with a number. */
  SecuredRing(Path directory, int size, ObjIntConsumer<KringleBuilder> configure) {
    RingKey key = RingKey.create("ring", Instant.now());
    try {
      certificate = Files.writeString(directory.resolve("ring.crt"), key.certificatePem());
    } catch (IOException unwritable) {
      throw new UncheckedIOException(unwritable);
    }
    for (int i = 0; i < size; i++) {
      Path data = directory.resolve("member-" + i);
      RingKey.Admission admission =
          RingKey.Admission.of(
              SigningKey.publicKey(NodeKeyFile.readOrCreate(data).publicText()),
              Optional.empty(),
              "member-" + i,
              Duration.ofDays(90));
      NodeKeyFile.admit(data, key.admit(admission, Instant.now()).pem());
      KringleBuilder builder = Kringle.builder().data(data).set("durability", "memory");
      configure.accept(builder, i);
      members.add((i == 0 ? builder : builder.seeds(seed())).startAndWait());
    }
  }

  List<Kringle> members() {
    return members;
  }

  String seed() {
    return members.get(0).endpoint();
  }

  String token(Role role) {
    return token(role, Grant.ALL);
  }

  String token(Role role, List<String> prefixes) {
    Grant grant = new Grant("", "app", Set.of(role), prefixes, prefixes, Optional.empty());
    return Await.join(new Tokens(members.get(0).store()).issue(grant, Instant.now())).text();
  }

  void revoke(String token) {
    Await.join(new Tokens(members.get(0).store()).revoke(Tokens.idOf(token).orElseThrow()));
  }

  KringleBuilder client(String token) {
    return Kringle.builder().client().seeds(seed()).token(token).ringCertificate(certificate);
  }

  @Override
  public void close() {
    members.forEach(Kringle::close);
  }
}

package io.kringle.grpc.runtime;

import com.google.common.net.InetAddresses;
import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.Metadata;
import io.grpc.ServerCredentials;
import io.grpc.Status;
import io.grpc.TlsChannelCredentials;
import io.grpc.TlsServerCredentials;
import io.kringle.common.io.FileFailures;
import io.kringle.common.io.Pem;
import io.kringle.common.io.TextInput;
import io.kringle.grpc.GrpcSettings;
import io.kringle.grpc.Ipv4Range;
import io.kringle.grpc.mesh.MeshAddress;
import io.kringle.ring.Endpoint;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.util.ArrayList;
import java.util.List;

/** Decides which addresses the gRPC gateway may serve and dial, and with which credentials. */
final class MeshSecurity {
  static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
  static final String BEARER = "Bearer ";

  private static final String NEEDS_TLS =
      " is not a loopback address, so it needs TLS and tokens: set kringle.grpc.tls, or use"
          + " --insecure (kringle.grpc.insecure) in a trusted network";

  private final GrpcSettings settings;

  MeshSecurity(GrpcSettings settings) {
    this.settings = settings;
  }

  static boolean isLoopback(String host) {
    return host.equalsIgnoreCase("localhost")
        || InetAddresses.isInetAddress(host) && InetAddresses.forString(host).isLoopbackAddress();
  }

  boolean mayDial(Endpoint target) {
    return settings.isSecured() || settings.insecure() || isLoopback(target.host());
  }

  /** Throws {@link IllegalArgumentException} if an address in the settings is not permitted. */
  void checkSettings(Endpoint listen) {
    List<Endpoint> addresses = new ArrayList<>(List.of(listen));
    settings.seeds().forEach(seed -> addresses.add(Endpoint.parse(seed)));
    settings.scan().map(Ipv4Range::scanTargets).ifPresent(addresses::addAll);
    for (Endpoint address : addresses) {
      if (!mayDial(address)) {
        throw new IllegalArgumentException(address.host() + NEEDS_TLS);
      }
    }
  }

  /**
   * Checks the address in a {@code connect} request, so that a caller cannot turn the node against
   * a third party. May block for a name lookup.
   *
   * @throws IllegalArgumentException if the address is malformed
   * @throws io.grpc.StatusRuntimeException if the address is not permitted
   */
  MeshAddress checkClaim(String claimed, InetAddress caller) {
    String callerHost = InetAddresses.toAddrString(caller);
    // Go programs often pass the address on which they listen, such as ":7500".
    Endpoint parsed = Endpoint.parse(claimed.matches(":\\d+") ? "0.0.0.0" + claimed : claimed);
    Endpoint own = new Endpoint(callerHost, parsed.port());
    Endpoint name = GrpcSettings.dialable((parsed.isWildcard() ? own : parsed).toString());
    if (isAllowed(name.host()) || caller.isLoopbackAddress() && isLoopback(name.host())) {
      if (!mayDial(name)) {
        throw denied(name.host() + NEEDS_TLS);
      }
      return MeshAddress.of(name);
    }
    if (resolvesTo(name.host(), caller)) {
      return new MeshAddress(name, own);
    }
    throw denied(
        "%s is not the caller's host %s: name that host, or list %1$s in %s"
            .formatted(name.host(), callerHost, "kringle.grpc.allowed-neighbours"));
  }

  private static RuntimeException denied(String reason) {
    return Status.PERMISSION_DENIED.withDescription(reason).asRuntimeException();
  }

  private boolean isAllowed(String host) {
    return settings.allowedNeighbours().stream()
        .anyMatch(rule ->
            rule.contains("/")
                ? Ipv4Range.parse(rule).contains(host)
                : rule.equalsIgnoreCase(host));
  }

  private static boolean resolvesTo(String host, InetAddress address) {
    try {
      return List.of(InetAddress.getAllByName(host)).contains(address);
    } catch (UnknownHostException unknown) {
      return false;
    }
  }

  ServerCredentials serverCredentials() throws IOException {
    return settings.isSecured()
        ? TlsServerCredentials.create(
            certificates(settings.tls().certificates().orElseThrow()),
            key(settings.tls().key().orElseThrow(), settings.tls().certificates().orElseThrow()))
        : InsecureServerCredentials.create();
  }

  private static File key(String name, String certificates) throws IOException {
    try {
      PublicKey publicKey = Pem.certificates(Path.of(certificates)).get(0).getPublicKey();
      if (!Pem.isPair(Pem.privateKey(TextInput.read(Path.of(name)), publicKey), publicKey)) {
        throw new IllegalArgumentException("the key does not match the certificate");
      }
      return new File(name);
    } catch (IOException | GeneralSecurityException | IllegalArgumentException unusable) {
      throw unusable(name, unusable);
    }
  }

  private static IOException unusable(String name, Exception why) {
    return new IOException("cannot use " + name + ": " + FileFailures.explain(why), why);
  }

  /** gRPC may parse the file only long after the start, and may skip an incomplete certificate. */
  private static File certificates(String name) throws IOException {
    try {
      Pem.certificates(Path.of(name));
      return new File(name);
    } catch (IOException | CertificateException unusable) {
      throw unusable(name, unusable);
    }
  }

  ChannelCredentials channelCredentials() throws IOException {
    if (!settings.isSecured()) {
      return InsecureChannelCredentials.create();
    }
    TlsChannelCredentials.Builder tls = TlsChannelCredentials.newBuilder();
    if (settings.tls().trusted().isPresent()) {
      tls.trustManager(certificates(settings.tls().trusted().get()));
    }
    return tls.build();
  }

  /** Returns the headers of calls to neighbours. */
  Metadata callHeaders() throws IOException {
    Metadata headers = new Metadata();
    if (settings.tls().tokenFile().isPresent()) {
      String name = settings.tls().tokenFile().get();
      try {
        headers.put(AUTHORIZATION, BEARER + TextInput.read(Path.of(name)).strip());
      } catch (IOException unreadable) {
        throw unusable(name, unreadable);
      }
    }
    return headers;
  }
}

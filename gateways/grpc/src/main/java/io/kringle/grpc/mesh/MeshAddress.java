package io.kringle.grpc.mesh;

import io.kringle.ring.Endpoint;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The address of a peer of the gRPC flooding mesh.
 *
 * @param name the address by which the peer calls itself, and which its certificate must match
 * @param target the address to dial. It differs if a host name was checked against the caller's IP
 *     address, so that a later change in DNS cannot redirect the node
 */
public record MeshAddress(Endpoint name, Endpoint target) {
  private static final Pattern THIS_HOST = Pattern.compile("^(localhost|\\[::1]|):(?=\\d+$)");

  /** Returns an address that is dialled by its name. */
  public static MeshAddress of(Endpoint name) {
    return new MeshAddress(name, name);
  }

  /** Returns the text that identifies the peer. */
  public String key() {
    return canonical(name.toString());
  }

  /** Gives the usual spellings of one address the same text, without a name lookup. */
  static String canonical(String address) {
    return THIS_HOST.matcher(address.toLowerCase(Locale.ROOT)).replaceFirst("127.0.0.1:");
  }
}

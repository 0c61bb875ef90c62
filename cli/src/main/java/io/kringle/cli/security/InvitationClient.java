package io.kringle.cli.security;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.kringle.cli.support.CommandFailure;
import io.kringle.ring.Endpoint;
import io.kringle.transport.identity.Credentials;
import io.kringle.transport.identity.Invitation;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSocket;

/** Fetches a new node's certificate from the server that issued its invitation. */
final class InvitationClient {
  /** Covers the whole exchange, so that a server cannot hold the client by sending slowly. */
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private static final int MAX_RESPONSE_BYTES = 64 << 10;

  private InvitationClient() {}

  /**
   * Returns the certificate of a node, followed by that of the ring.
   *
   * @param own the key to be certified
   * @param name of the node; empty keeps the name of a node that was admitted before
   * @throws CommandFailure if the server refuses, or does not have the ring key
   */
  static String fetch(Invitation invitation, Credentials own, Optional<String> name)
      throws IOException {
    Endpoint at = invitation.at();
    CompletableFuture<Boolean> timedOut = new CompletableFuture<>();
    try (Socket socket = new Socket()) {
      CompletableFuture<Void> closed =
          timedOut
              .completeOnTimeout(true, TIMEOUT.toSeconds(), TimeUnit.SECONDS)
              .thenRun(() -> PendingConnections.closeQuietly(socket));
      try {
        socket.connect(new InetSocketAddress(at.host(), at.port()));
        return exchange(
            EnrollmentServer.encrypt(EnrollmentServer.tls(own), socket, true), invitation, name);
      } finally {
        closed.cancel(false);
      }
    } catch (IOException failed) {
      throw timedOut.isDone()
          ? new SocketTimeoutException("no response within " + TIMEOUT.toSeconds() + " s")
          : failed;
    }
  }

  private static String exchange(SSLSocket socket, Invitation invitation, Optional<String> name)
      throws IOException {
    Endpoint at = invitation.at();
    socket.startHandshake();
    if (!invitation.isFrom(socket.getSession())) {
      throw CommandFailure.failed(
          at
              + " could not prove that it holds the ring's signing key that the invitation names,"
              + " so it is not trusted");
    }
    String request = invitation.secret() + name.map(word -> " " + word).orElse("") + "\n";
    socket.getOutputStream().write(request.getBytes(US_ASCII));
    String response = new String(socket.getInputStream().readNBytes(MAX_RESPONSE_BYTES), US_ASCII);
    if (response.startsWith(EnrollmentServer.REFUSED) || response.isEmpty()) {
      throw CommandFailure.failed(
          at + " " + (response.isEmpty() ? "closed the connection" : response));
    }
    return response;
  }
}

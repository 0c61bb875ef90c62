package io.kringle.cli.security;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.kringle.cli.support.Terminal;
import io.kringle.common.LogThrottle;
import io.kringle.common.io.ConnectionFailures;
import io.kringle.common.io.DaemonThreads;
import io.kringle.ring.Endpoint;
import io.kringle.transport.identity.Credentials;
import io.kringle.transport.identity.Invitation;
import io.kringle.transport.identity.PeerAuthenticator;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.security.PublicKey;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/**
 * Issues node certificates to machines that were invited to join the ring. A client sends one line
 * over TLS, with the secret and optionally a name, and reads the response to its end.
 *
 * <p>Each connection has its own thread, within the limits of {@link PendingConnections}.
 * Certificates are issued one at a time, and the invitation is checked again for each.
 */
public final class EnrollmentServer implements AutoCloseable {
  static final String REFUSED = "refused: ";

  private static final int MAX_REQUEST_BYTES = 200;
  private static final int POLL_MILLIS = 100;
  private static final Duration LOG_INTERVAL = Duration.ofSeconds(10);

  /** Twice the connections, since the thread of a closed connection takes a moment to end. */
  private static final int MAX_THREADS = 2 * PendingConnections.MAX_CONNECTIONS;

  /**
   * The ring key signs each handshake. In older protocols, a client could choose the prefix of the
   * signed data.
   */
  private static final String[] PROTOCOLS = {"TLSv1.3"};

  private final ServerSocket server;
  private final SSLContext tls;
  private final InstantSource clock;
  private final PendingConnections pending = new PendingConnections();
  private final LogThrottle log = new LogThrottle(LOG_INTERVAL, Terminal::note);

  /**
   * Binds the server socket. Clients reveal the secret only to the ring key's {@code credentials}.
   */
  public EnrollmentServer(Endpoint at, Credentials credentials, InstantSource clock)
      throws IOException {
    this.tls = tls(credentials);
    this.clock = clock;
    server = new ServerSocket(at.port(), MAX_THREADS, InetAddress.getByName(at.host()));
    server.setSoTimeout(POLL_MILLIS);
  }

  static SSLContext tls(Credentials credentials) {
    return new PeerAuthenticator(
            PeerAuthenticator.Mode.REQUIRE, () -> credentials, InstantSource.system())
        .tls();
  }

  /** Layers TLS on a socket. Closing the plain socket never blocks, unlike closing the result. */
  static SSLSocket encrypt(SSLContext tls, Socket socket, boolean dials) throws IOException {
    String host = socket.getInetAddress().getHostAddress();
    SSLSocket encrypted =
        (SSLSocket) tls.getSocketFactory().createSocket(socket, host, socket.getPort(), true);
    encrypted.setUseClientMode(dials);
    encrypted.setEnabledProtocols(PROTOCOLS);
    encrypted.setNeedClientAuth(true);
    return encrypted;
  }

  public int port() {
    return server.getLocalPort();
  }

  /**
   * Serves until the invitation is used up or expires. May be called once.
   *
   * @param admit returns the certificate for a key and an optional name; an {@link
   *     IllegalArgumentException} refuses that client, and any other exception ends this call
   * @return the number of certificates issued
   */
  public int serve(
      Invitation invitation,
      int uses,
      Instant until,
      BiFunction<PublicKey, Optional<String>, String> admit)
      throws IOException {
    Issuer issuer = new Issuer(uses, until, admit);
    ExecutorService threads =
        new ThreadPoolExecutor(
            0,
            MAX_THREADS,
            1,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            DaemonThreads.named("kringle-invitation"));
    try {
      while (issuer.isOpen()) {
        acceptOne(threads, invitation, issuer);
        pending.closeExpired(clock.instant());
      }
    } finally {
      server.close();
      pending.closeExpired(Instant.MAX);
      awaitResponses(threads);
    }
    return issuer.result();
  }

  private void acceptOne(ExecutorService threads, Invitation invitation, Issuer issuer)
      throws IOException {
    Socket socket;
    try {
      socket = server.accept();
    } catch (SocketTimeoutException idle) {
      return;
    }
    pending.add(socket, clock.instant());
    try {
      threads.execute(() -> handle(socket, invitation, issuer));
    } catch (RejectedExecutionException overloaded) {
      pending.close(socket);
    }
  }

  private static void awaitResponses(ExecutorService threads) {
    threads.shutdown();
    try {
      threads.awaitTermination(PendingConnections.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void handle(Socket socket, Invitation invitation, Issuer issuer) {
    try {
      SSLSocket client = encrypt(tls, socket, false);
      String[] request = readLine(client.getInputStream(), MAX_REQUEST_BYTES).split(" ", 2);
      String response = REFUSED + "the secret of the invitation is invalid";
      if (!invitation.isFor(request[0])) {
        logFailure(socket, "invalid secret");
      } else if (pending.remove(socket)) {
        Optional<String> name = request.length == 2 ? Optional.of(request[1]) : Optional.empty();
        response = issuer.issue(Invitation.keyOf(client.getSession()), name);
      }
      client.getOutputStream().write(response.getBytes(US_ASCII));
      client.shutdownOutput();
    } catch (IOException broken) {
      logFailure(
          socket,
          socket.isClosed() ? "the client sent no request" : ConnectionFailures.explain(broken));
    } finally {
      pending.close(socket);
    }
  }

  private synchronized void logFailure(Socket socket, String reason) {
    log.log(
        System.nanoTime(), "no certificate for " + socket.getRemoteSocketAddress() + ": " + reason);
  }

  static String readLine(InputStream in, int maxBytes) throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = in.read(); next >= 0 && next != '\n'; next = in.read()) {
      if (line.length() == maxBytes) {
        throw new IOException("the line is longer than " + maxBytes + " bytes");
      }
      line.append((char) next);
    }
    return line.toString();
  }

  @Override
  public void close() throws IOException {
    server.close();
  }

  /** Issues at most {@code uses} certificates, and none from {@code until} on. */
  private final class Issuer {
    private final int uses;
    private final Instant until;
    private final BiFunction<PublicKey, Optional<String>, String> admit;
    private int issued;
    private @Nullable RuntimeException failure;

    Issuer(int uses, Instant until, BiFunction<PublicKey, Optional<String>, String> admit) {
      this.uses = uses;
      this.until = until;
      this.admit = admit;
    }

    synchronized boolean isOpen() {
      return failure == null && issued < uses && clock.instant().isBefore(until);
    }

    synchronized String issue(PublicKey key, Optional<String> name) {
      if (!isOpen()) {
        return REFUSED + "the invitation is used up or has expired";
      }
      try {
        String certificate = admit.apply(key, name);
        issued++;
        return certificate;
      } catch (IllegalArgumentException invalid) {
        return REFUSED + invalid.getMessage();
      } catch (RuntimeException failed) {
        failure = failed;
        return REFUSED + "the certificate could not be issued";
      }
    }

    synchronized int result() {
      if (failure != null) {
        throw failure;
      }
      return issued;
    }
  }
}

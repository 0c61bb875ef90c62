package io.kringle.transport.tcp.tls;

import io.kringle.common.io.Libc;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Creates the TLS 1.3 engines that present one node's credentials. They are BoringSSL's where its
 * library loads, and otherwise the JDK's, which is slow until it has been compiled. Thread-safe.
 */
public final class TlsContext {
  private static final String PROTOCOL = "TLSv1.3";

  /** AES first, as processors have instructions for it. */
  private static final List<String> CIPHERS =
      List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

  private final NodeKeyManager keys;
  private final SslProvider provider;
  private @Nullable SslContext client;
  private @Nullable SslContext server;

  public TlsContext(PrivateKey key, List<X509Certificate> chain) {
    this(
        key,
        chain,
        !Libc.isMusl() && OpenSsl.isAvailable() ? SslProvider.OPENSSL : SslProvider.JDK);
  }

  /** Creates a context whose engines are those of the given provider. */
  public TlsContext(PrivateKey key, List<X509Certificate> chain, SslProvider provider) {
    this.provider = provider;
    this.keys = new NodeKeyManager(key, chain);
  }

  /** Returns a new context of the JDK, for blocking sockets. */
  public SSLContext forSockets() {
    try {
      SSLContext context = SSLContext.getInstance(PROTOCOL);
      context.init(new KeyManager[] {keys}, new TrustManager[] {new ProofOfPossession()}, null);
      return context;
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException("this JVM does not support " + PROTOCOL, missing);
    }
  }

  public synchronized SSLEngine dialling(String host, int port) {
    if (client == null) {
      // A node is identified by its key, whatever host name has led to it.
      client =
          build(
              SslContextBuilder.forClient().keyManager(keys).endpointIdentificationAlgorithm(null));
    }
    return client.newEngine(PooledByteBufAllocator.DEFAULT, host, port);
  }

  public synchronized SSLEngine accepting() {
    if (server == null) {
      server = build(SslContextBuilder.forServer(keys).clientAuth(ClientAuth.REQUIRE));
    }
    return server.newEngine(PooledByteBufAllocator.DEFAULT);
  }

  private SslContext build(SslContextBuilder builder) {
    try {
      return builder
          .sslProvider(provider)
          .trustManager(new ProofOfPossession())
          .protocols(PROTOCOL)
          .ciphers(CIPHERS)
          .build();
    } catch (SSLException missing) {
      throw new IllegalStateException("this JVM does not support " + PROTOCOL, missing);
    }
  }

  /** Accepts every certificate; TLS still makes the peer prove that it holds the key. */
  private static final class ProofOfPossession extends X509ExtendedTrustManager {
    private static final X509Certificate[] ANY = {};

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) {}

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) {}

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) {}

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) {}

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return ANY;
    }
  }
}

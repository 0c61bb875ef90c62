package io.kringle.http.server;

import io.netty.buffer.ByteBuf;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;

/** The body of a request, which arrives in parts. */
public interface RequestBody {
  /** Consumes the parts in order, on the connection's thread. */
  interface Reader {
    /** Consumes a part. The server releases the buffer afterwards. */
    void take(ByteBuf part);
  }

  /** Returns the length in bytes, if the client has declared it. */
  OptionalLong length();

  /**
   * Reads the body, and sends {@code 100 Continue} if the client expects it. A handler calls this
   * at most once, before it returns or calls {@link #release}: parts without a reader are
   * discarded.
   *
   * @return completes at the end of the body; fails if the body is incomplete or times out
   */
  CompletionStage<Void> read(Reader reader);

  /**
   * Reads like {@link #read}, but for as long as the body takes: the timeout applies to each pause
   * of the client, and not while the body is held.
   */
  default CompletionStage<Void> stream(Reader reader) {
    return read(reader);
  }

  /**
   * Defers the parts until {@link #release}. A handler calls this before it returns, and a reader
   * while it takes a part.
   */
  void hold();

  /** Resumes a held body. Called on the connection's thread. */
  void release();

  /**
   * Completes on the connection's thread if the client closes or half-closes the connection before
   * the handler has responded, or if the server stops waiting for the response.
   */
  CompletionStage<Void> disconnected();

  /**
   * Makes the rest of the request and its response depend on a permit. If the permit is lost, the
   * body fails, the client counts as {@linkplain #disconnected disconnected}, and a streamed
   * response ends. Called at most once, on the connection's thread.
   */
  void require(Permit permit);
}

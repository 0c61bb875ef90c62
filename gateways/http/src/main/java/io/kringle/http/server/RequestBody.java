package io.kringle.http.server;

import io.netty.buffer.ByteBuf;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;

/** The body of a request, which comes in parts. */
public interface RequestBody {
  /** Takes the parts, one after the other, on the thread of the connection. */
  interface Reader {
    /** Takes a part. The server frees the buffer afterwards. */
    void take(ByteBuf part);
  }

  /** Its length in bytes, if the client has announced it. */
  OptionalLong length();

  /**
   * Reads the body. A handler calls this at most once, and before it returns, or before it calls
   * {@link #release}: parts without a reader are thrown away. A client that expects {@code 100
   * Continue} is told to go on.
   *
   * @return completes at the end of the body; fails if that does not come, or not in time
   */
  CompletionStage<Void> read(Reader reader);

  /**
   * Has the parts wait, for a handler that must find something out before it can read. A handler
   * calls this before it returns.
   */
  void hold();

  /** Lets the parts come. Called on the thread of the connection. */
  void release();
}

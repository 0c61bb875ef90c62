package io.kringle.http;

import io.kringle.http.server.Permit;
import io.kringle.http.server.RequestBody;
import io.netty.buffer.Unpooled;
import java.io.Reader;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A request body whose parts the test delivers. */
public final class FakeBody implements RequestBody {
  /** Ends the body. */
  public final CompletableFuture<Void> end = new CompletableFuture<>();

  private final List<Permit> permits = new ArrayList<>();
  private final CompletableFuture<Reader> reader = new CompletableFuture<>();
  private boolean isHeld;

  public void deliver(byte[] part) {
    reader.getNow(ignored -> {}).take(Unpooled.wrappedBuffer(part));
  }

  public boolean isRead() {
    return reader.isDone();
  }

  public boolean isHeld() {
    return isHeld;
  }

  List<Permit> permits() {
    return permits;
  }

  @Override
  public OptionalLong length() {
    return OptionalLong.empty();
  }

  @Override
  public CompletionStage<Void> read(Reader by) {
    reader.complete(by);
    return end;
  }

  @Override
  public void hold() {
    isHeld = true;
  }

  @Override
  public void release() {
    isHeld = false;
  }

  @Override
  public CompletionStage<Void> disconnected() {
    return new CompletableFuture<>();
  }

  @Override
  public void require(Permit permit) {
    permits.add(permit);
  }
}

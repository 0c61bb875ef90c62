package io.kringle.http.stream;

import io.kringle.http.model.Utf8;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.WeakHashMap;

/**
 * Encodes a payload as a server-sent event, chunk by chunk while the client reads. A payload that
 * waits for many clients is therefore in memory only once.
 */
final class PayloadText implements Iterator<byte[]> {
  /** The payload bytes per chunk; a multiple of three, the unit of Base64. */
  static final int CHUNK = 3 << 13;

  private static final byte[] NEXT_LINE = "\ndata: ".getBytes(StandardCharsets.UTF_8);
  private static final byte[] END = "\n\n".getBytes(StandardCharsets.UTF_8);

  /** The verdicts on large payloads, by identity, since each may go to a thousand clients. */
  // Justification: the keys are meant to be compared by identity.
  @SuppressWarnings("UndefinedEquals")
  private static final Map<byte[], Boolean> IS_TEXT =
      Collections.synchronizedMap(new WeakHashMap<>());

  private final String head;
  private final byte[] payload;
  private final boolean isText;
  private int at;
  private boolean isOver;

  /**
   * Creates an event.
   *
   * @param head the other fields of the event, each with its line end
   * @param isText whether the payload is written as it is, else as Base64
   */
  PayloadText(String head, byte[] payload, boolean isText) {
    this.head = head;
    this.payload = payload;
    this.isText = isText;
  }

  /** Returns whether a payload is UTF-8 without a carriage return. */
  static boolean isText(byte[] payload) {
    return payload.length <= CHUNK
        ? scan(payload)
        : IS_TEXT.computeIfAbsent(payload, PayloadText::scan);
  }

  private static boolean scan(byte[] payload) {
    for (byte each : payload) {
      if (each == '\r') {
        return false;
      }
    }
    return Utf8.isValid(payload);
  }

  @Override
  public boolean hasNext() {
    return !isOver;
  }

  @Override
  public byte[] next() {
    if (isOver) {
      throw new NoSuchElementException();
    }
    int from = at;
    at = Math.min(payload.length, from + CHUNK);
    isOver = at == payload.length;
    return chunk(from, at);
  }

  private byte[] chunk(int from, int to) {
    ByteArrayOutputStream chunk = new ByteArrayOutputStream(2 * (to - from) + head.length());
    if (from == 0) {
      chunk.writeBytes((head + "data: ").getBytes(StandardCharsets.UTF_8));
    }
    if (isText) {
      writeLines(chunk, from, to);
    } else {
      chunk.writeBytes(Base64.getEncoder().encode(Arrays.copyOfRange(payload, from, to)));
    }
    if (to == payload.length) {
      chunk.writeBytes(END);
    }
    return chunk.toByteArray();
  }

  /** Splits lines byte by byte: in UTF-8, the byte of a line feed is part of no other character. */
  private void writeLines(ByteArrayOutputStream chunk, int from, int to) {
    int begin = from;
    for (int i = from; i < to; i++) {
      if (payload[i] == '\n') {
        chunk.write(payload, begin, i - begin);
        chunk.writeBytes(NEXT_LINE);
        begin = i + 1;
      }
    }
    chunk.write(payload, begin, to - begin);
  }
}

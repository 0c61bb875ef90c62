package io.kringle.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A process that speaks the protocol of the peer port and belongs to no ring: it shakes hands as a
 * node would that wants to join, and then sends frames of its own making.
 */
final class Stranger implements AutoCloseable {
  private static final int MAGIC = 0x4b524e47;
  private static final int HELLO = 1;
  private static final int ANSWER = 2;
  private static final int TIMEOUT_MILLIS = 60_000;

  /** Behind two versions, the features and the id. */
  private static final int INCARNATION_AT = 2 + Long.BYTES + Id.BYTES;

  private final Socket socket;
  private final DataOutputStream out;
  private final DataInputStream in;
  private long incarnation;

  private Stranger(Socket socket) throws IOException {
    this.socket = socket;
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(TIMEOUT_MILLIS);
    out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream(), 1 << 16));
    in = new DataInputStream(socket.getInputStream());
  }

  /**
   * Connects and introduces itself.
   *
   * @param advertised where it says that it can be reached
   * @throws IOException if the node refuses it; the message is the node's
   */
  static Stranger introduced(Endpoint node, Id id, long incarnation, Endpoint advertised)
      throws IOException {
    Stranger stranger = new Stranger(new Socket(node.host(), node.port()));
    stranger.out.write(hello(id, incarnation, advertised));
    stranger.out.flush();
    stranger.readAnswer();
    return stranger;
  }

  /**
   * Introduces itself and says what it has to say in one go, before the node has answered.
   *
   * @param socket is connected
   */
  static Stranger talkingAtOnce(Socket socket, Id id, List<byte[]> messages) throws IOException {
    return talkingAtOnce(socket, id, new Endpoint("127.0.0.1", 1), messages);
  }

  static Stranger talkingAtOnce(Socket socket, Id id, Endpoint advertised, List<byte[]> messages)
      throws IOException {
    Stranger stranger = new Stranger(socket);
    stranger.out.write(hello(id, 1, advertised));
    for (byte[] message : messages) {
      stranger.frame(message);
    }
    stranger.flush();
    return stranger;
  }

  private static byte[] hello(Id id, long incarnation, Endpoint advertised) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream hello = new DataOutputStream(bytes);
    hello.writeByte(1);
    hello.writeByte(1);
    hello.writeLong(0);
    hello.write(id.toBytes());
    hello.writeLong(incarnation);
    hello.writeLong(System.nanoTime());
    hello.writeInt(1);
    hello.write(new byte[2 * (1 + Id.BYTES)]);
    hello.writeShort(advertised.port());
    byte[] host = advertised.host().getBytes(UTF_8);
    hello.writeShort(host.length);
    hello.write(host);
    ByteArrayOutputStream greeting = new ByteArrayOutputStream();
    DataOutputStream whole = new DataOutputStream(greeting);
    whole.writeInt(MAGIC);
    whole.writeByte(HELLO);
    whole.writeShort(bytes.size());
    whole.write(bytes.toByteArray());
    return greeting.toByteArray();
  }

  /**
   * Reads what the node has to say to the hello.
   *
   * @throws IOException if that is a refusal; the message is the node's
   */
  void readAnswer() throws IOException {
    in.readInt();
    int kind = in.readByte();
    byte[] rest = new byte[in.readUnsignedShort()];
    in.readFully(rest);
    if (kind != ANSWER) {
      socket.close();
      throw new IOException(new String(rest, UTF_8));
    }
    incarnation = ByteBuffer.wrap(rest).getLong(INCARNATION_AT);
  }

  /** The node's, as it tells everybody. */
  long incarnationOfNode() {
    return incarnation;
  }

  /** Puts a frame behind those that wait to be flushed. */
  void frame(byte[] message) throws IOException {
    out.writeInt(message.length);
    out.write(message);
  }

  /** Sends what waits. */
  void flush() throws IOException {
    out.flush();
  }

  /** Returns the node's next message, and skips pings. */
  byte[] readFrame() throws IOException {
    byte[] frame = in.readNBytes(in.readInt());
    return frame.length == 0 ? readFrame() : frame;
  }

  /** Reads, and throws away, until the node closes. */
  void readToTheEnd() throws IOException {
    byte[] ignored = new byte[1 << 16];
    while (in.read(ignored) >= 0) {
      // Whatever the node says.
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}

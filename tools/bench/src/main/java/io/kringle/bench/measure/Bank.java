package io.kringle.bench.measure;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;

/** Numbered accounts in a store with transactions, so that all stores get the same workload. */
public interface Bank {
  long OPENING_BALANCE = 1_000;

  /** A bank in another system, whose servers run until it is closed. */
  interface Rival extends Bank, Closeable {
    String version();
  }

  /** Starts the servers of a rival. */
  interface Starter {
    Rival start() throws IOException, InterruptedException;
  }

  CompletionStage<?> put(String key, byte[] value);

  CompletionStage<byte[]> get(String key);

  /** Reads two balances and moves 1 between them atomically, and repeats that after a conflict. */
  CompletionStage<?> transfer(String from, String to);

  default void open(int accounts) throws InterruptedException {
    Load.preload(accounts, number -> put(key(number), encode(OPENING_BALANCE)));
  }

  /** Transfers between two different accounts. */
  default CompletionStage<?> transferAtRandom(int accounts) {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    int from = random.nextInt(accounts);
    return transfer(key(from), key((from + random.nextInt(1, accounts)) % accounts));
  }

  /** Throws unless the total is as at the opening. No transfer may be running. */
  default void checkTotal(int accounts) throws InterruptedException {
    LongAdder total = new LongAdder();
    Load.preload(accounts, number -> get(key(number)).thenAccept(it -> total.add(decode(it))));
    if (total.sum() != accounts * OPENING_BALANCE) {
      throw new IllegalStateException(
          "the accounts hold " + total + " in total instead of " + accounts * OPENING_BALANCE);
    }
  }

  /** Returns a stored balance after adding an amount. */
  static byte[] plus(byte[] balance, long amount) {
    return encode(decode(balance) + amount);
  }

  private static String key(int number) {
    return "account/" + number;
  }

  private static byte[] encode(long balance) {
    return ByteBuffer.allocate(Long.BYTES).putLong(balance).array();
  }

  private static long decode(byte[] balance) {
    return ByteBuffer.wrap(balance).getLong();
  }
}

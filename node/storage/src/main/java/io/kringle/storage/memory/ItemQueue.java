package io.kringle.storage.memory;

import java.util.Arrays;

/**
 * Holds the numbered items of an append-only log in memory, in arrays. Adding the highest number
 * and removing the lowest take constant amortized time; other changes move the later values.
 */
final class ItemQueue {
  private static final byte[] REMOVED = {};

  private long[] numbers = {};
  private byte[][] values = {};

  /** The used part of the arrays. */
  private int from;

  private int to;

  ItemQueue copy() {
    ItemQueue copy = new ItemQueue();
    copy.numbers = Arrays.copyOfRange(numbers, from, to);
    copy.values = Arrays.copyOfRange(values, from, to);
    copy.to = size();
    return copy;
  }

  int size() {
    return to - from;
  }

  long number(int position) {
    return numbers[from + position];
  }

  byte[] value(int position) {
    return values[from + position];
  }

  /** Returns the position of a number, or {@code -1 - p} if it would be inserted at {@code p}. */
  int find(long number) {
    if (from == to || number > numbers[to - 1]) {
      return -1 - size();
    }
    int at = number == numbers[from] ? from : Arrays.binarySearch(numbers, from, to, number);
    return at >= 0 ? at - from : at + from;
  }

  void insert(int position, long number, byte[] value) {
    if (to == numbers.length) {
      int end = to + size() / 2 + 1;
      numbers = Arrays.copyOfRange(numbers, from, end);
      values = Arrays.copyOfRange(values, from, end);
      to -= from;
      from = 0;
    }
    int at = from + position;
    move(at, at + 1);
    numbers[at] = number;
    values[at] = value;
    to++;
  }

  void remove(int position) {
    if (position == 0) {
      values[from++] = REMOVED;
    } else {
      move(from + position + 1, from + position);
      values[--to] = REMOVED;
    }
  }

  private void move(int source, int target) {
    System.arraycopy(numbers, source, numbers, target, to - source);
    System.arraycopy(values, source, values, target, to - source);
  }
}

package io.kringle.common;

/**
 * The rules for work whose process was lost while it ran. The work may have been the cause, as when
 * it exhausts the heap, or it may only have shared the process.
 */
public final class LostWork {
  /**
   * After so many losses in a row, a call fails, and stored work runs apart from other such work.
   */
  public static final int SUSPECT_AFTER = 2;

  private LostWork() {}

  public static boolean isSuspect(int losses) {
    return losses >= SUSPECT_AFTER;
  }

  /** Whether the work has also lost a process apart from the others, so that a finding names it. */
  public static boolean isCulprit(int losses) {
    return losses > SUSPECT_AFTER;
  }
}

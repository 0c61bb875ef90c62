package io.kringle.replication.messages.stored;

import io.kringle.common.Ranges;
import io.kringle.common.access.Grant;

/** Records how much of a nearly full disk one access token has filled. */
public record SpaceCharge(String token, int slices) {
  /** The number of slices in that part. */
  public static final int SLICES = 256;

  public SpaceCharge {
    Grant.checkLabel(token);
    Ranges.within("slices", slices, 0, SLICES);
  }
}

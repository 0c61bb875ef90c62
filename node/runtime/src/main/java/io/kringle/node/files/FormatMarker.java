package io.kringle.node.files;

import io.kringle.node.config.Release;
import java.util.OptionalInt;

/**
 * The format of a data directory, as its {@code identity.json} states it.
 *
 * @param upgradedFrom the format that the records had before their first upgrade
 * @param isUpgrading whether records may still have an earlier format
 */
public record FormatMarker(int format, OptionalInt upgradedFrom, boolean isUpgrading) {
  /** The marker of a new directory. */
  static final FormatMarker NEW = new FormatMarker(Release.FORMAT, OptionalInt.empty(), false);

  /** Returns the marker of a directory whose upgrade begins. */
  public static FormatMarker upgradingFrom(int format) {
    return new FormatMarker(Release.FORMAT, OptionalInt.of(format), true);
  }

  /** Returns the marker for the time when all records have the current format. */
  public FormatMarker finished() {
    return new FormatMarker(Release.FORMAT, upgradedFrom, false);
  }
}

package io.kringle.node.formats;

import io.kringle.codec.KryoCodec;
import io.kringle.common.Bytes;
import io.kringle.node.Schemas;
import io.kringle.node.config.Release;
import io.kringle.ring.Codec;
import io.kringle.ring.MalformedMessageException;
import java.util.function.UnaryOperator;

/** Converts the pages of a backup to the current format. */
public final class PageUpgrade {
  /** The label of formats 1 and 2 alike: the builds of 0.6.0 wrote no other. */
  public static final int UNNUMBERED = 1;

  private final Codec current = new KryoCodec(Schemas.all());
  private final Format1 format1 = new Format1();
  private final Format1Rows rows = new Format1Rows(format1, current);

  private PageUpgrade() {}

  /**
   * Returns the conversion for pages with a label. It is not thread-safe, and throws an {@link
   * IllegalArgumentException} for a page that has no known format.
   *
   * @throws IllegalArgumentException if the label is unknown
   */
  public static UnaryOperator<byte[]> from(int label) {
    if (label < UNNUMBERED || label > Release.FORMAT) {
      throw new IllegalArgumentException("it has " + Release.unknownFormat(label));
    }
    return label == UNNUMBERED ? new PageUpgrade()::unnumbered : UnaryOperator.identity();
  }

  /** No row is valid in both formats with different meanings, so each page speaks for itself. */
  private byte[] unnumbered(byte[] page) {
    try {
      if (format1.decode(Bytes.of(page)).orElse(null) instanceof Format1.Page old) {
        return current.encode(rows.page(old));
      }
      var _ = current.decode(page);
      return page;
    } catch (MalformedMessageException otherFormat) {
      throw new IllegalArgumentException(
          "it " + UnknownFormatException.unreadable("a page").getMessage(), otherFormat);
    } catch (UnknownFormatException otherFormat) {
      throw new IllegalArgumentException("it " + otherFormat.getMessage(), otherFormat);
    }
  }
}

package io.kringle.spring;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.util.StdDateFormat;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;

/**
 * A copy of the application's mapper that keeps the precision, offset and zone of times. The
 * original is configured for the web layer, where a time only has to be displayed.
 */
final class ExactTimesMapper extends ObjectMapper {
  private static final long serialVersionUID = 1;

  /** {@link ObjectMapper#copy} would fail for a subclass that does not override it. */
  private ExactTimesMapper(ObjectMapper original) {
    super(original);
  }

  static ObjectMapper of(ObjectMapper original) {
    return new ExactTimesMapper(original)
        .registerModule(new IsoTimes())
        .setDateFormat(new StdDateFormat())
        .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
        .disable(SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
        .disable(SerializationFeature.WRITE_DATES_WITH_CONTEXT_TIME_ZONE)
        .enable(SerializationFeature.WRITE_DATES_WITH_ZONE_ID)
        .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE);
  }

  /** Has a name of its own, because a mapper ignores a module that it has already registered. */
  private static final class IsoTimes extends SimpleModule {
    private static final long serialVersionUID = 1;

    IsoTimes() {
      super("kringle-iso-times");
    }

    @Override
    public void setupModule(SetupContext context) {
      new JavaTimeModule().setupModule(context);
    }
  }
}

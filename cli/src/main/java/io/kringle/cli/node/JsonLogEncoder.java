package io.kringle.cli.node;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.encoder.EncoderBase;
import io.kringle.cli.support.CommandJson;
import io.kringle.node.process.EventLine;
import java.nio.charset.StandardCharsets;
import tools.jackson.databind.node.ObjectNode;

/** Encodes each log message, including its stack trace, as one line with a JSON object. */
final class JsonLogEncoder extends EncoderBase<ILoggingEvent> {
  @Override
  public byte[] encode(ILoggingEvent logged) {
    String message = String.valueOf(logged.getFormattedMessage());
    ObjectNode line =
        CommandJson.MAPPER
            .createObjectNode()
            .put("time", logged.getInstant().toString())
            .put("level", logged.getLevel().toString())
            .put("logger", logged.getLoggerName())
            .put("thread", logged.getThreadName())
            .put("message", message);
    if (logged.getLoggerName().equals(EventLine.LOGGER)) {
      line.put("event", message.split(" ", 2)[0]);
      ObjectNode fields = line.putObject("fields");
      EventLine.parseFields(message).forEach(fields::put);
    }
    if (logged.getThrowableProxy() != null) {
      line.put("exception", ThrowableProxyUtil.asString(logged.getThrowableProxy()));
    }
    return (line + "\n").getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public byte[] headerBytes() {
    return new byte[0];
  }

  @Override
  public byte[] footerBytes() {
    return new byte[0];
  }
}

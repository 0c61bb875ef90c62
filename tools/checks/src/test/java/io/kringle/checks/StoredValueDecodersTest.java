package io.kringle.checks;

import static io.kringle.checks.MainClasses.KRINGLE;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Finds every class that turns bytes into objects of the application. Forged bytes can build a
 * cycle on which {@code hashCode} recurses without end, so such a class catches the overflow of the
 * stack, or has a reason here.
 */
final class StoredValueDecodersTest {
  private static final Pattern DECODES =
      Pattern.compile(
          "tools.jackson.databind.(Object|json.Json)(Mapper|Reader)[.](readValue|treeToValue).*"
              + "|java.io.ObjectInputStream[.]read(Object|Unshared).*"
              + "|io.kringle.KringleCodec[.]decode.*");

  private static final Pattern TOOLS = Pattern.compile("io.kringle.(testkit|bench|beside)[.].*");

  private static final Map<String, String> REASONS =
      Map.of(
          "JacksonCodec", "is a codec, which CodecPayload calls",
          "CsvHeader", "reads only lists of strings",
          "JsonSpan", "reads for JsonFormat, which catches it",
          "HttpJson", "reads only the records of the HTTP API",
          "RequestJson", "reads only the records of the HTTP API");

  @Test
  void everyDecoderSurvivesAnOverflowOfTheStack() {
    assertThat(
            KRINGLE.stream()
                .filter(type -> !TOOLS.matcher(type.getName()).matches())
                .flatMap(type -> type.getAccessesFromSelf().stream())
                .filter(access -> DECODES.matcher(access.getTarget().getFullName()).matches())
                .map(JavaAccess::getOriginOwner)
                .filter(type -> !catchesOverflow(type))
                .map(JavaClass::getSimpleName)
                .distinct())
        .containsExactlyInAnyOrderElementsOf(REASONS.keySet());
  }

  private static boolean catchesOverflow(JavaClass type) {
    return type.getCodeUnits().stream()
        .flatMap(method -> method.getTryCatchBlocks().stream())
        .flatMap(block -> block.getCaughtThrowables().stream())
        .anyMatch(caught -> caught.isEquivalentTo(StackOverflowError.class));
  }
}

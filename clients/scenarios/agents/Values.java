import io.kringle.Kringle;
import io.kringle.KringleMap;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * The Java side of the scenario that compares values. It takes the keys and samples as JSON on its
 * standard input, stores them under its own name, and prints what the given writers have stored.
 */
public final class Values {
  record Sample(
      long large,
      double fraction,
      String text,
      byte[] data,
      List<Boolean> list,
      Map<String, Long> map) {}

  public static void main(String[] arguments) throws Exception {
    ObjectMapper json = new ObjectMapper();
    JsonNode given = json.readTree(System.in);
    Sample sample = json.treeToValue(given.path("sample"), Sample.class);
    List<Object> read = new ArrayList<>();
    try (Kringle ring = Kringle.builder().config(Path.of(arguments[0])).startAndWait()) {
      ring.store().put("values-text-java", sample.text()).await();
      ring.store().put("values-bytes-java", sample.data()).await();
      for (JsonNode key : given.path("keys")) {
        ring.store().map("values-java", Sample.class).put(key.asString(), sample).await();
      }
      for (JsonNode writer : given.path("writers")) {
        KringleMap<Sample> map = ring.store().map("values-" + writer.asString(), Sample.class);
        List<Sample> samples = new ArrayList<>();
        given.path("keys").forEach(key -> samples.add(map.get(key.asString()).await().orElseThrow()));
        read.add(
            List.of(
                samples,
                ring.store().get("values-text-" + writer.asString()).await().text().orElseThrow(),
                ring.store().get("values-bytes-" + writer.asString()).await().value().orElseThrow()));
      }
    }
    json.writeValue(Path.of(arguments[1]).toFile(), read);
  }
}

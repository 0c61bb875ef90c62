package io.kringle.spring.cache;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import io.kringle.Names;
import java.net.URLEncoder;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Collection;
import java.util.HexFormat;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.cache.interceptor.SimpleKey;

/**
 * Converts the keys of a Spring cache to keys of the replicated store, in the same way in every
 * JVM. It uses JSON because {@code toString} may be ambiguous or contain an identity hash code.
 */
final class CacheKeys {
  private final String prefix;
  private final ObjectWriter writer;

  CacheKeys(String cache, ObjectMapper mapper) {
    // No map has a name that starts with a dot. Without the encoding, clearing the cache "a" would
    // also clear the cache "a/b".
    prefix = ".cache/" + URLEncoder.encode(cache, UTF_8) + "/";
    writer =
        mapper
            .writer()
            .without(SerializationFeature.INDENT_OUTPUT)
            .with(SerializationFeature.FAIL_ON_EMPTY_BEANS)
            .with(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS);
  }

  String prefix() {
    return prefix;
  }

  /** Returns the key in the store. A key that is too long for the store is replaced by its hash. */
  String of(Object key) {
    String text = text(key);
    return Names.isName(prefix + text) ? prefix + text : prefix + "#" + sha256(text);
  }

  private String text(@Nullable Object key) {
    if (key instanceof SimpleKey) {
      // SimpleKey has no accessor, and its toString is the same for ("a, b") and ("a", "b").
      return text(new DirectFieldAccessor(key).getPropertyValue("params"));
    }
    if (key instanceof Object[] array) {
      return text(Arrays.asList(array));
    }
    if (key instanceof Collection<?> elements) {
      Stream<String> texts = elements.stream().map(this::text);
      return (key instanceof Set ? texts.sorted() : texts).collect(joining(",", "[", "]"));
    }
    try {
      String json = writer.writeValueAsString(key);
      return key instanceof Record ? key.getClass().getName() + json : json;
    } catch (JsonProcessingException unwritable) {
      throw new IllegalArgumentException(
          "cannot write a cache key as JSON; choose another with @Cacheable(key = ...): "
              + unwritable.getOriginalMessage(),
          unwritable);
    }
  }

  private static String sha256(String text) {
    try {
      return HexFormat.of()
          .formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)));
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException("every JVM has SHA-256", impossible);
    }
  }
}

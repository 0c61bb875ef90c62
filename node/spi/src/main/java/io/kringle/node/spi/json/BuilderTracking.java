package io.kringle.node.spi.json;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.BuilderBasedDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.io.IOException;

/**
 * Tracks which object a Jackson builder has built, so that its unknown JSON properties can be kept.
 */
final class BuilderTracking extends BeanDeserializerModifier {
  private static final long serialVersionUID = 1;

  private BuilderTracking() {}

  static SimpleModule module() {
    return new SimpleModule().setDeserializerModifier(new BuilderTracking());
  }

  @Override
  public JsonDeserializer<?> modifyDeserializer(
      DeserializationConfig config, BeanDescription type, JsonDeserializer<?> defaults) {
    return defaults instanceof BuilderBasedDeserializer building ? new Tracked(building) : defaults;
  }

  private static final class Tracked extends BuilderBasedDeserializer {
    private static final long serialVersionUID = 1;

    Tracked(BuilderBasedDeserializer defaults) {
      super(defaults);
    }

    @Override
    protected Object finishBuild(DeserializationContext context, Object builder)
        throws IOException {
      Object value = super.finishBuild(context, builder);
      if (context.getAttribute(UnknownProperties.class) instanceof UnknownProperties unknown) {
        unknown.built(builder, value);
      }
      return value;
    }
  }
}

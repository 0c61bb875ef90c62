package io.kringle.node.spi.json;

import com.fasterxml.jackson.annotation.JacksonInject;
import com.fasterxml.jackson.annotation.JsonBackReference;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import tools.jackson.databind.AnnotationIntrospector;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.deser.impl.SetterlessProperty;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.ser.PropertyWriter;

/** Compares the fields of one class with the properties that Jackson writes and reads for it. */
final class FieldCheck {
  private final Shape shape;
  private final Class<?> type;
  private final DeserializationConfig config;
  private final DeserializationContext context;
  private final AnnotationIntrospector annotations;
  private final BeanDescription description;
  private final JsonIgnoreProperties.Value ignorals;

  /** The properties whose loss an annotation asks for. */
  private final PropertyNames waived = new PropertyNames();

  /** The properties that are only read, or only written. */
  private final PropertyNames oneWay = new PropertyNames();

  FieldCheck(Shape shape, ObjectMapper mapper) {
    this.shape = shape;
    type = shape.type().getRawClass();
    config = mapper.deserializationConfig();
    annotations = config.getAnnotationIntrospector();
    context = Shape.context(mapper);
    description = context.introspectBeanDescription(shape.type());
    ignorals =
        JsonIgnoreProperties.Value.merge(
            JsonIgnoreProperties.Value.empty(),
            config.getDefaultPropertyIgnorals(type, description.getClassInfo()));
    ignorals.getIgnored().forEach(waived::add);
    List<AnnotatedMember> members = new ArrayList<>();
    description.getClassInfo().fields().forEach(members::add);
    description.getClassInfo().memberMethods().forEach(members::add);
    members.stream().filter(this::waivesItself).forEach(member -> waived.add(member.getName()));
    if (shape.bean() != null) {
      shape.bean().properties().forEachRemaining(this::noteIfUnwritten);
    }
  }

  private void noteIfUnwritten(SettableBeanProperty property) {
    if (!shape.written().containsKey(property.getName())) {
      (property.getMember() != null && waivesItself(property.getMember()) ? waived : oneWay)
          .add(property);
    }
  }

  private boolean waivesItself(AnnotatedMember member) {
    JsonProperty.Access access = annotations.findPropertyAccess(config, member);
    return annotations.hasIgnoreMarker(config, member)
        || access == JsonProperty.Access.READ_ONLY
        || access == JsonProperty.Access.WRITE_ONLY
        || member.hasAnnotation(JsonBackReference.class)
        || member.hasAnnotation(JacksonInject.class)
        // JPA, Spring Data and JavaBeans each have their own.
        || (member.getMember() instanceof AnnotatedElement element
            && Stream.of(element.getAnnotations())
                .anyMatch(each -> each.annotationType().getSimpleName().equals("Transient")));
  }

  /** Reports each fault with its place, such as {@code Order.total}, and its reason. */
  void report(BiConsumer<String, String> refuse) {
    List<Field> all = Fields.of(type);
    List<Field> hidden = new ArrayList<>(all);
    List<SettableBeanProperty> withoutField = new ArrayList<>();
    for (PropertyWriter written : shape.written().values()) {
      SettableBeanProperty read = shape.reader(written.getName());
      if (read != null || Shape.isReadIndirectly(written)) {
        PropertyNames names = PropertyNames.of(written, read == null ? written : read);
        hidden.removeIf(names::contain);
        if (read != null && all.stream().noneMatch(names::contain)) {
          withoutField.add(read);
        }
        continue;
      }
      oneWay.add(written);
      if (isRejectedAsUnknown(written)) {
        refuse.accept(
            place(written.getName()),
            "it is written, but the mapper fails on it as an unknown property; mark it"
                + " @JsonProperty(access = READ_ONLY) or @JsonIgnore");
      }
    }
    hidden.removeIf(this::mayBeLost);
    for (SettableBeanProperty property : withoutField) {
      if (property instanceof SetterlessProperty
          && hidden.stream().noneMatch(field -> isContainer(field.getType()))) {
        refuse.accept(
            place(property.getName()),
            "the mapper would add its elements to what its getter returns; mark the getter"
                + " @JsonProperty(access = READ_ONLY) or @JsonIgnore");
      }
    }
    // A property without a field of its name keeps those of its type. If there are none, it
    // converts its value, and keeps one field of another type.
    List<Class<?>> keptTypes =
        withoutField.stream().<Class<?>>map(each -> each.getType().getRawClass()).toList();
    long converting =
        keptTypes.stream().filter(kept -> hidden.stream().noneMatch(f -> holds(f, kept))).count();
    List<Field> unexplained =
        hidden.stream().filter(f -> keptTypes.stream().noneMatch(kept -> holds(f, kept))).toList();
    for (Field field : hidden) {
      if (oneWay.contain(field)
          || (unexplained.size() > converting && unexplained.contains(field))) {
        refuse.accept(
            place(field.getName()),
            "Jackson does not both write and read this field; give it @JsonProperty, or mark it"
                + " transient or @JsonIgnore if it may be lost");
      }
    }
  }

  private static boolean holds(Field field, Class<?> type) {
    return type.isAssignableFrom(field.getType());
  }

  private String place(String name) {
    return type.getSimpleName() + "." + name;
  }

  private boolean isRejectedAsUnknown(PropertyWriter written) {
    return config.isEnabled(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
        && !ignorals.getIgnoreUnknown()
        && !ignorals.getIgnored().contains(written.getName())
        && !description.getIgnoredPropertyNames().contains(written.getName())
        && description.findAnySetterAccessor() == null
        && annotations.findPOJOBuilder(config, description.getClassInfo()) == null
        && written.getMember() != null
        && !Boolean.TRUE.equals(annotations.hasAnyGetter(config, written.getMember()));
  }

  private boolean mayBeLost(Field field) {
    JsonIncludeProperties.Value included =
        config.getDefaultPropertyInclusions(type, description.getClassInfo());
    return isWaived(field)
        || (included != null && included.getIncluded() != null)
        || Boolean.TRUE.equals(
            annotations.isIgnorableType(
                config, context.introspectClassAnnotations(context.constructType(field.getType()))))
        || (description.findAnySetterAccessor() != null && isContainer(field.getType()))
        || isCachedHashCode(field)
        || (!oneWay.contain(field) && isSetUpByConstructor(field));
  }

  /** Returns whether a field is declared to be no part of the state. */
  boolean isWaived(Field field) {
    return Modifier.isTransient(field.getModifiers())
        // Generated by a compiler or a framework, such as the holder of Kotlin's "by lazy".
        || field.isSynthetic()
        || field.getName().contains("$")
        || waived.contain(field);
  }

  private boolean isCachedHashCode(Field field) {
    return List.of(int.class, Integer.class, boolean.class).contains(field.getType())
        && field.getName().toLowerCase(Locale.ROOT).contains("hash")
        && Stream.of(type.getMethods())
            .anyMatch(method ->
                method.getName().equals("hashCode") && method.getDeclaringClass() != Object.class);
  }

  /**
   * Reading runs the only constructor, so a final field comes back unless its object can change.
   */
  private boolean isSetUpByConstructor(Field field) {
    Class<?> held = field.getType();
    if (!Modifier.isFinal(field.getModifiers())) {
      return false;
    } else if (held == Object.class
        || Lock.class.isAssignableFrom(held)
        || ReadWriteLock.class.isAssignableFrom(held)
        || held.getSimpleName().equals("Logger")) {
      return true;
    }
    boolean canChange =
        isContainer(held)
            || held.isArray()
            || Appendable.class.isAssignableFrom(held)
            || held.getPackageName().equals("java.util.concurrent.atomic")
            || !(Fields.isJdk(held) || held.isEnum() || held.isRecord() || held.isInterface());
    return !canChange
        && Stream.of(type.getDeclaredConstructors()).filter(each -> !each.isSynthetic()).count()
            == 1;
  }

  private static boolean isContainer(Class<?> held) {
    return Collection.class.isAssignableFrom(held) || Map.class.isAssignableFrom(held);
  }
}

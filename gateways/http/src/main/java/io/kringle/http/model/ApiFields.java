package io.kringle.http.model;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.Nulls;
import io.kringle.ArcRecovery;
import io.kringle.BlobInfo;
import io.kringle.BlobStatus;
import io.kringle.CacheStatus;
import io.kringle.DetachedLease;
import io.kringle.EntityBacklog;
import io.kringle.GapRecovery;
import io.kringle.Health;
import io.kringle.IdRange;
import io.kringle.KeyLocation;
import io.kringle.KeyPage;
import io.kringle.NodeInfo;
import io.kringle.PeerInfo;
import io.kringle.QueueStatus;
import io.kringle.RingHealth;
import io.kringle.RingMember;
import io.kringle.SagaStatus;
import io.kringle.ScheduleStatus;
import io.kringle.TaskStatus;
import io.kringle.spi.BackupService;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.PropertyNamingStrategy;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.AnnotatedField;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.AnnotatedMethod;
import tools.jackson.databind.introspect.AnnotatedParameter;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.jdk.ByteArraySerializer;

/**
 * Names and arranges the JSON fields of the Java API's records, which have no annotations of their
 * own. A record needs an entry here only if it departs from the rules of {@link HttpJson}.
 */
final class ApiFields {
  private ApiFields() {}

  static SimpleModule module() {
    return new SimpleModule("fields")
        .setMixInAnnotation(NodeInfo.class, NodeFields.class)
        .setMixInAnnotation(NodeInfo.Vitals.class, VitalsFields.class)
        .setMixInAnnotation(RingHealth.class, VerdictFields.class)
        .setMixInAnnotation(KeyLocation.class, LocationFields.class)
        .setMixInAnnotation(ArcRecovery.Member.class, SurvivorFields.class)
        .setMixInAnnotation(GapRecovery.class, GapFields.class)
        .setMixInAnnotation(BackupService.Page.class, BackupPageFields.class)
        .setMixInAnnotation(KeyPage.class, KeyPageFields.class)
        .setMixInAnnotation(QueueStatus.class, QueueFields.class)
        .setMixInAnnotation(ScheduleStatus.class, ScheduleFields.class)
        .setMixInAnnotation(TaskStatus.class, TaskFields.class)
        .setMixInAnnotation(SagaStatus.class, SagaFields.class)
        .setMixInAnnotation(SagaStatus.Step.class, StepFields.class)
        .setMixInAnnotation(CacheStatus.class, CacheFields.class)
        .setMixInAnnotation(EntityBacklog.Message.class, MessageFields.class)
        .setMixInAnnotation(DetachedLease.class, LeaseFields.class)
        .setMixInAnnotation(BlobStatus.class, BlobFields.class)
        .setMixInAnnotation(BlobStatus.Copy.class, CopyFields.class)
        .setMixInAnnotation(PeerInfo.class, PeerFields.class);
  }

  /** Adds the unit to the name of a duration, and drops the {@code is} of a flag. */
  static final class Naming extends PropertyNamingStrategy {
    private static final long serialVersionUID = 1;

    @Override
    public String nameForField(MapperConfig<?> config, AnnotatedField field, String name) {
      return rename(field, name);
    }

    @Override
    public String nameForGetterMethod(MapperConfig<?> config, AnnotatedMethod getter, String name) {
      return rename(getter, name);
    }

    @Override
    public String nameForConstructorParameter(
        MapperConfig<?> config, AnnotatedParameter parameter, String name) {
      return rename(parameter, name);
    }

    private static String rename(AnnotatedMember member, String name) {
      if (member.getType().hasRawClass(Duration.class)) {
        return name + "Millis";
      }
      return name.matches("is[A-Z].*")
          ? Character.toLowerCase(name.charAt(2)) + name.substring(3)
          : name;
    }
  }

  interface NodeFields {
    @JsonUnwrapped
    RingMember member();

    @JsonUnwrapped
    NodeInfo.Vitals vitals();

    @JsonProperty("client")
    boolean isClient();

    /** Not sent, like the settings: the names would be most of a page of nodes. */
    @JsonProperty(access = JsonProperty.Access.WRITE_ONLY)
    Map<String, List<String>> resources();

    @JsonProperty(access = JsonProperty.Access.WRITE_ONLY)
    Map<String, String> settings();
  }

  interface VitalsFields {
    @JsonUnwrapped
    Health health();
  }

  interface VerdictFields {
    @JsonProperty("status")
    RingHealth.State state();
  }

  interface LocationFields {
    @JsonUnwrapped
    NodeInfo.Replica replica();
  }

  interface SurvivorFields {
    @JsonUnwrapped
    NodeInfo.Member node();
  }

  interface GapFields {
    @JsonUnwrapped
    IdRange range();
  }

  interface BackupPageFields {
    @JsonProperty("base64")
    @JsonSerialize(using = ByteArraySerializer.class)
    byte[] content();
  }

  interface KeyPageFields {
    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    @JsonSetter(nulls = Nulls.AS_EMPTY)
    List<IdRange> missing();
  }

  interface QueueFields {
    @JsonProperty("queue")
    String name();
  }

  interface ScheduleFields {
    @JsonProperty("schedule")
    String name();
  }

  interface TaskFields {
    @JsonProperty("result")
    Optional<byte[]> output();
  }

  interface SagaFields {
    @JsonProperty("saga")
    String name();
  }

  interface StepFields extends TaskFields {
    @JsonProperty("step")
    String name();
  }

  interface CacheFields {
    @JsonProperty
    double hitRate();
  }

  interface MessageFields {
    /** JavaScript would round the number. */
    @JsonFormat(shape = JsonFormat.Shape.STRING)
    long id();
  }

  interface LeaseFields {
    @JsonProperty("validMillis")
    Duration validFor();
  }

  interface BlobFields {
    @JsonProperty("blob")
    BlobInfo info();
  }

  interface CopyFields {
    @JsonProperty("bitmap")
    BitSet pieces();

    @JsonProperty("pieces")
    int pieceCount();
  }

  interface PeerFields {
    @JsonProperty("roundTripMillis")
    @JsonSerialize(contentUsing = HttpJson.FractionalMillis.class)
    Optional<Duration> roundTrip();
  }
}

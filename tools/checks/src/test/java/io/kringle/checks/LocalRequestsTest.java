package io.kringle.checks;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.kringle.replication.requests.OperationServer;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Every kind of request that a node sends to itself takes the way that defers it. */
final class LocalRequestsTest {

  @Test
  void onlyLocalRequestsPassesARequestOfThisNodeToItsServer() {
    JavaClass server =
        new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages("io.kringle.replication")
            .get(OperationServer.class);

    assertThat(
            server.getMethods().stream()
                .filter(method -> method.getName().equals("serve"))
                .flatMap(method -> method.getAccessesToSelf().stream())
                .map(access -> access.getOriginOwner().getSimpleName()))
        .containsOnly("LocalRequests", "OperationServer");
  }

  /** A method that serves a request takes the receiver of its reply. */
  @Test
  void noClientCallsTheServerOfASubject() {
    assertThat(
            MainClasses.KRINGLE.stream()
                .filter(type ->
                    type.getName().matches("io.kringle.replication.*Server")
                        && !type.isEquivalentTo(OperationServer.class))
                .flatMap(type -> type.getMethods().stream())
                .filter(method ->
                    method.getRawParameterTypes().stream()
                        .anyMatch(type -> type.isEquivalentTo(Consumer.class)))
                .flatMap(method -> method.getAccessesToSelf().stream())
                .filter(access -> !access.getOriginOwner().equals(access.getTargetOwner()))
                .map(access -> access.getOriginOwner().getName()))
        .as("it reads a replica through LocalRequests.readReplica")
        .containsOnly("io.kringle.replication.records.StaleReads$Read");
  }
}

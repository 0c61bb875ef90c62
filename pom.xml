<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd"
         child.project.url.inherit.append.path="false">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.kringle</groupId>
  <artifactId>kringle</artifactId>
  <version>0.6.0</version>
  <packaging>pom</packaging>

  <name>Kringle</name>
  <description>A Pastry-style ring for Java: routing by key, a replicated store, topics.</description>
  <!-- The domain of the group id. Confirm this URL and those under scm before the first upload: see docs/internals/releasing.md. -->
  <url>https://kringle.io</url>

  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
      <distribution>repo</distribution>
    </license>
  </licenses>

  <developers>
    <developer>
      <id>maintainers</id>
      <name>The Kringle maintainers</name>
      <url>https://kringle.io</url>
    </developer>
  </developers>

  <scm child.scm.connection.inherit.append.path="false"
       child.scm.developerConnection.inherit.append.path="false"
       child.scm.url.inherit.append.path="false">
    <connection>scm:git:https://kringle.io/kringle.git</connection>
    <developerConnection>scm:git:https://kringle.io/kringle.git</developerConnection>
    <url>https://kringle.io/kringle.git</url>
  </scm>

  <modules>
    <module>simulation/properties</module>
    <module>api</module>
    <module>common</module>
    <module>ring</module>
    <module>node/codec</module>
    <module>simulation/testkit</module>
    <module>node/transport</module>
    <module>routing</module>
    <module>replication</module>
    <module>node/auth</module>
    <module>node/spi</module>
    <module>node/storage-contract</module>
    <module>node/storage</module>
    <module>occ-store</module>
    <module>pubsub</module>
    <module>services/calls</module>
    <module>services/tasks</module>
    <module>services/leases</module>
    <module>services/caches</module>
    <module>services/entities</module>
    <module>services/sagas</module>
    <module>services/peers</module>
    <module>services/blobs</module>
    <module>gateways/http</module>
    <module>gateways/console</module>
    <module>gateways/grpc-stubs</module>
    <module>gateways/grpc</module>
    <module>gateways/webrtc</module>
    <module>gateways/bucket4j</module>
    <module>node/runtime</module>
    <module>simulation/testing</module>
    <module>simulation/fixtures</module>
    <module>simulation/explorer</module>
    <module>simulation/workloads</module>
    <module>node/client</module>
    <module>node/bundle</module>
    <module>gateways/spring-boot-starter</module>
    <module>bom</module>
    <module>cli</module>
    <module>samples</module>
    <module>samples/spring-boot</module>
    <module>tools/checks</module>
    <module>tools/integration</module>
  </modules>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-11-21T00:00:00Z</project.build.outputTimestamp>
    <maven.compiler.release>17</maven.compiler.release>
    <root.dir>${maven.multiModuleProjectDirectory}</root.dir>

    <!-- What the software runs on: docs/reference/dependencies.md says why each is here. -->
    <akka.version>2.8.5</akka.version>
    <config.version>1.4.10</config.version>
    <grpc.version>1.85.1</grpc.version>
    <guava.version>33.8.0-jre</guava.version>
    <protobuf.version>4.36.2</protobuf.version>
    <jackson.version>2.23.0</jackson.version>
    <jspecify.version>1.0.1</jspecify.version>
    <kryo.version>5.7.1</kryo.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <logback.version>1.6.8</logback.version>
    <micrometer.version>1.18.0</micrometer.version>
    <micrometer-tracing.version>1.8.0</micrometer-tracing.version>
    <netty.version>4.2.21.Final</netty.version>
    <!-- The one in Netty's BOM. -->
    <netty-tcnative.version>2.0.85.Final</netty-tcnative.version>
    <picocli.version>4.7.7</picocli.version>
    <caffeine.version>3.3.1</caffeine.version>
    <rocksdb.version>11.8.1</rocksdb.version>
    <scala.version>2.13.18</scala.version>
    <bucket4j.version>8.21.0</bucket4j.version>
    <slf4j.version>2.0.20</slf4j.version>
    <boot3.version>3.5.16</boot3.version>
    <spring.version>6.2.19</spring.version>
    <shedlock.version>7.7.0</shedlock.version>
    <spring-session.version>3.5.7</spring-session.version>
    <boot4.version>4.2.0</boot4.version>

    <!-- What it is tested with. -->
    <archunit.version>1.5.1</archunit.version>
    <assertj.version>3.27.7</assertj.version>
    <awaitility.version>4.4.0</awaitility.version>
    <jqwik.version>1.9.3</jqwik.version>
    <json-schema-validator.version>1.5.9</json-schema-validator.version>
    <junit.version>5.14.5</junit.version>
    <swagger-parser.version>2.1.49</swagger-parser.version>

    <!--
      What it is checked with. Error Prone after 2.42 and google-java-format after 1.28 need JDK 21 to run; the profile
      jdk-21 takes a google-java-format that runs there and formats alike.
    -->
    <checkstyle.version>12.3.1</checkstyle.version>
    <errorprone.version>2.42.0</errorprone.version>
    <forbiddenapis.version>3.11</forbiddenapis.version>
    <google.java.format.version>1.28.0</google.java.format.version>
    <nullaway.version>0.14.4</nullaway.version>

    <!-- The modules that hold protocols turn this off: see tools/lint/forbidden-apis/protocols.txt. -->
    <protocol.rules.skip>true</protocol.rules.skip>

    <!-- Only the starter, its sample and tools/lint turn this on. -->
    <spring.allowed>false</spring.allowed>

    <!-- The command line, tools and samples turn this on. Every other module is published, and listed in bom/pom.xml. -->
    <publish.skip>false</publish.skip>
    <maven.deploy.skip>${publish.skip}</maven.deploy.skip>

    <!-- Leaves the simulator, and the fixtures of tests, uncompiled. For the kringle script. -->
    <simulator.skip>false</simulator.skip>

    <!-- The stage "structure" of .ci/run looks for forbidden calls. -->
    <forbiddenapis.skip>true</forbiddenapis.skip>

    <!-- What differs from one JDK to the next: the profiles below fill these in. -->
    <javac.lint.newer/>
    <test.jvm.newer/>
    <!--
      The optimizing compiler takes longer than it saves in a minute of tests; only long simulations need it. Maven itself
      does without it too (.mvn/jvm.config).
    -->
    <test.jvm.compiler>-XX:TieredStopAtLevel=1</test.jvm.compiler>
    <test.jvm.system/>
    <!-- The main class whose run lists the classes that child JVMs share. It pays only for many children. -->
    <test.training/>
    <!--
      How many classes of tests of a module run at a time. They share one JVM, which loads and compiles the code only once.
      Modules whose tests mostly wait raise it.
    -->
    <test.concurrency>2</test.concurrency>
    <!-- The tags that run (all, if empty), and those that do not. The profiles integration and long select other tiers. -->
    <test.tags/>
    <test.tags.excluded>integration,long</test.tags.excluded>
    <!-- Only ends a test that hangs. -->
    <test.timeout>5 m</test.timeout>
    <!-- The test classes that run, and those that do not, as patterns of paths. -->
    <test.included>**/*.java</test.included>
    <test.omitted>**/*$*</test.omitted>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.kringle</groupId>
        <artifactId>kringle-api</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.kringle</groupId>
        <artifactId>kringle-common</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.kringle</groupId>
        <artifactId>kringle-codec</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.kringle</groupId>
        <artifactId>kringle-transport</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.kringle</groupId>
        <artifactId>kringle-workloads</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.kringle</groupId>
        <artifactId>kringle-ring</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.kringle</groupId>
        <artifactId>kringle-testkit</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.kringle</groupId>
        <artifactId>kringle-routing</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.kringle</groupId>
        <artifactId>kringle-replication</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.kringle</groupId>
        <artifactId>kringle-storage</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.kringle</groupId>
        <artifactId>kringle-calls</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.kringle</groupId>
        <artifactId>kringle-node-spi</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.kringle</groupId>
        <artifactId>kringle-node-runtime</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.kringle</groupId>
        <artifactId>kringle-occ-store</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.kringle</groupId>
        <artifactId>kringle-pubsub</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.kringle</groupId>
        <artifactId>kringle-sagas</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.kringle</groupId>
        <artifactId>kringle-blobs</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.kringle</groupId>
        <artifactId>kringle-peers</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.kringle</groupId>
        <artifactId>kringle-tasks</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.kringle</groupId>
        <artifactId>kringle-leases</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.kringle</groupId>
        <artifactId>kringle-caches</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.kringle</groupId>
        <artifactId>kringle-entities</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.kringle</groupId>
        <artifactId>kringle-auth</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.kringle</groupId>
        <artifactId>kringle-console</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.kringle</groupId>
        <artifactId>kringle-grpc</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.kringle</groupId>
        <artifactId>kringle-grpc-stubs</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.kringle</groupId>
        <artifactId>kringle-bucket4j</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.kringle</groupId>
        <artifactId>kringle-webrtc</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.kringle</groupId>
        <artifactId>kringle-http</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.kringle</groupId>
        <artifactId>kringle-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.kringle</groupId>
        <artifactId>kringle-node</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.kringle</groupId>
        <artifactId>kringle-explorer</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.kringle</groupId>
        <artifactId>kringle-storage-contract</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.kringle</groupId>
        <artifactId>kringle-properties</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.kringle</groupId>
        <artifactId>kringle-fixtures</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.kringle</groupId>
        <artifactId>kringle-testing</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.kringle</groupId>
        <artifactId>kringle-spring-boot-starter</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.kringle</groupId>
        <artifactId>kringle-cli</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.kringle</groupId>
        <artifactId>kringle-bench</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.kringle</groupId>
        <artifactId>kringle-samples</artifactId>
        <version>${project.version}</version>
      </dependency>

      <dependency>
        <groupId>com.typesafe.akka</groupId>
        <artifactId>akka-actor-typed_2.13</artifactId>
        <version>${akka.version}</version>
      </dependency>
      <dependency>
        <groupId>com.typesafe.akka</groupId>
        <artifactId>akka-slf4j_2.13</artifactId>
        <version>${akka.version}</version>
      </dependency>
      <dependency>
        <groupId>com.typesafe</groupId>
        <artifactId>config</artifactId>
        <version>${config.version}</version>
      </dependency>
      <dependency>
        <groupId>org.scala-lang</groupId>
        <artifactId>scala-library</artifactId>
        <version>${scala.version}</version>
      </dependency>
      <dependency>
        <groupId>com.esotericsoftware</groupId>
        <artifactId>kryo</artifactId>
        <version>${kryo.version}</version>
        <exclusions>
          <!-- Only Kryo's buffers are used, and they need none of its libraries. -->
          <exclusion>
            <groupId>*</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.fasterxml.jackson</groupId>
        <artifactId>jackson-bom</artifactId>
        <version>${jackson.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.github.ben-manes.caffeine</groupId>
        <artifactId>caffeine</artifactId>
        <version>${caffeine.version}</version>
        <exclusions>
          <!-- Only a compiler reads them, and the client has a limit on its size. -->
          <exclusion>
            <groupId>com.google.errorprone</groupId>
            <artifactId>error_prone_annotations</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>io.grpc</groupId>
        <artifactId>grpc-bom</artifactId>
        <version>${grpc.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.grpc</groupId>
        <artifactId>grpc-services</artifactId>
        <version>${grpc.version}</version>
        <exclusions>
          <!-- Health and reflection do not use it, and it asks for old versions of other libraries. -->
          <exclusion>
            <groupId>com.google.protobuf</groupId>
            <artifactId>protobuf-java-util</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-java</artifactId>
        <version>${protobuf.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.guava</groupId>
        <artifactId>guava</artifactId>
        <version>${guava.version}</version>
      </dependency>
      <!-- Caffeine, gRPC and Guava each ask for another version. -->
      <dependency>
        <groupId>com.google.errorprone</groupId>
        <artifactId>error_prone_annotations</artifactId>
        <version>2.53.0</version>
      </dependency>
      <dependency>
        <groupId>org.rocksdb</groupId>
        <artifactId>rocksdbjni</artifactId>
        <version>${rocksdb.version}</version>
      </dependency>
      <dependency>
        <groupId>com.bucket4j</groupId>
        <artifactId>bucket4j_jdk17-core</artifactId>
        <version>${bucket4j.version}</version>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <dependency>
        <groupId>org.hdrhistogram</groupId>
        <artifactId>HdrHistogram</artifactId>
        <version>${hdrhistogram.version}</version>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-bom</artifactId>
        <version>${micrometer.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.prometheus</groupId>
        <artifactId>prometheus-metrics-exposition-textformats</artifactId>
        <version>1.10.0</version>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>context-propagation</artifactId>
        <version>1.2.1</version>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-tracing</artifactId>
        <version>${micrometer-tracing.version}</version>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-tracing-bridge-otel</artifactId>
        <version>${micrometer-tracing.version}</version>
      </dependency>
      <dependency>
        <groupId>net.javacrumbs.shedlock</groupId>
        <artifactId>shedlock-core</artifactId>
        <version>${shedlock.version}</version>
      </dependency>
      <dependency>
        <groupId>net.javacrumbs.shedlock</groupId>
        <artifactId>shedlock-spring</artifactId>
        <version>${shedlock.version}</version>
      </dependency>
      <dependency>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-starter</artifactId>
        <version>${boot3.version}</version>
      </dependency>
      <dependency>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-starter-actuator</artifactId>
        <version>${boot3.version}</version>
      </dependency>
      <dependency>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-starter-web</artifactId>
        <version>${boot3.version}</version>
      </dependency>
      <dependency>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-starter-security</artifactId>
        <version>${boot3.version}</version>
      </dependency>
      <dependency>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-starter-validation</artifactId>
        <version>${boot3.version}</version>
      </dependency>
      <dependency>
        <groupId>org.springframework</groupId>
        <artifactId>spring-tx</artifactId>
        <version>${spring.version}</version>
      </dependency>
      <dependency>
        <groupId>org.springframework.session</groupId>
        <artifactId>spring-session-core</artifactId>
        <version>${spring-session.version}</version>
      </dependency>
      <dependency>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-actuator</artifactId>
        <version>${boot3.version}</version>
      </dependency>
      <dependency>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-health</artifactId>
        <version>${boot4.version}</version>
        <exclusions>
          <exclusion>
            <groupId>*</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-simple</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>ch.qos.logback</groupId>
        <artifactId>logback-classic</artifactId>
        <version>${logback.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>${jspecify.version}</version>
      </dependency>

      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.assertj</groupId>
        <artifactId>assertj-core</artifactId>
        <version>${assertj.version}</version>
      </dependency>
      <dependency>
        <groupId>org.awaitility</groupId>
        <artifactId>awaitility</artifactId>
        <version>${awaitility.version}</version>
      </dependency>
      <dependency>
        <groupId>com.networknt</groupId>
        <artifactId>json-schema-validator</artifactId>
        <version>${json-schema-validator.version}</version>
      </dependency>
      <dependency>
        <groupId>io.swagger.parser.v3</groupId>
        <artifactId>swagger-parser-v3</artifactId>
        <version>${swagger-parser.version}</version>
      </dependency>
      <dependency>
        <groupId>net.jqwik</groupId>
        <artifactId>jqwik</artifactId>
        <version>${jqwik.version}</version>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit</artifactId>
        <version>${archunit.version}</version>
      </dependency>
      <dependency>
        <groupId>de.thetaphi</groupId>
        <artifactId>forbiddenapis</artifactId>
        <version>${forbiddenapis.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <!-- The format is google-java-format's: mvn spotless:apply. -->
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.11.0</version>
          <configuration>
            <java>
              <includes>
                <include>src/*/java/**/*.java</include>
                <include>beside/src/main/java/**/*.java</include>
              </includes>
              <googleJavaFormat>
                <version>${google.java.format.version}</version>
                <reflowLongStrings>true</reflowLongStrings>
              </googleJavaFormat>
              <removeUnusedImports/>
            </java>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.11.0</version>
          <!-- A module that names this plugin has its class path in target/lib. -->
          <executions>
            <execution>
              <id>runtime-libraries</id>
              <phase>prepare-package</phase>
              <goals>
                <goal>copy-dependencies</goal>
              </goals>
              <configuration>
                <outputDirectory>${project.build.directory}/lib</outputDirectory>
                <includeScope>runtime</includeScope>
                <overWriteSnapshots>true</overWriteSnapshots>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-site-plugin</artifactId>
          <version>3.22.0</version>
        </plugin>
      </plugins>
    </pluginManagement>

    <plugins>
      <!-- The toolchain itself, and one version of every library. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.7.0</version>
        <executions>
          <execution>
            <id>toolchain</id>
            <phase>validate</phase>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireJavaVersion>
                  <version>[17,)</version>
                </requireJavaVersion>
                <requireMavenVersion>
                  <version>[3.8,)</version>
                </requireMavenVersion>
                <dependencyConvergence/>
                <banDuplicatePomDependencyVersions/>
                <bannedDependencies>
                  <message>Akka above 2.8.5 is still under the BUSL: see docs/reference/dependencies.md.</message>
                  <excludes>
                    <exclude>com.typesafe.akka:*:(2.8.5,)</exclude>
                  </excludes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
          <execution>
            <id>no-spring</id>
            <phase>validate</phase>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <skip>${spring.allowed}</skip>
              <rules>
                <bannedDependencies>
                  <message>Kringle's core must not depend on Spring: put the code into gateways/spring-boot-starter.</message>
                  <excludes>
                    <exclude>org.springframework*</exclude>
                  </excludes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <!--
        javac's own lint: every warning ends the build. Left out are
        processing    reports annotations that no processor claims, which is all of ours;
        serial        nothing here is sent by Java serialization; exceptions would all need an id;
        this-escape   exists from JDK 21 on only, so half of us would not see it (profile jdk-21).
        What takes longer is in tools/lint/pom.xml.
      -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.16.0</version>
        <configuration>
          <showWarnings>true</showWarnings>
          <failOnWarning>true</failOnWarning>
          <proc>none</proc>
          <compilerArgs>
            <arg>-Xlint:all,-processing,-serial${javac.lint.newer}</arg>
            <!-- By default, each place that concatenates strings generates classes at its first use. -->
            <arg>-XDstringConcat=inline</arg>
          </compilerArgs>
        </configuration>
      </plugin>

      <!-- A class with tests in it runs, whatever it is called. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>3.6.1</version>
        <configuration>
          <!-- Verifying what javac wrote takes a sixth of the time of a short JVM. -->
          <argLine>-Djava.util.concurrent.ForkJoinPool.common.parallelism=2 -Xms768m -Xmx3g -Xmn400m -XX:+UseSerialGC -XX:ReservedCodeCacheSize=160m -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote -XX:+HeapDumpOnOutOfMemoryError -XX:HeapDumpPath=target ${test.jvm.compiler} ${test.jvm.system} ${test.jvm.newer}</argLine>
          <groups>${test.tags}</groups>
          <excludedGroups>${test.tags.excluded}</excludedGroups>
          <!-- The console gets the failures and one total for each module; the rest is in target/surefire-reports. -->
          <redirectTestOutputToFile>true</redirectTestOutputToFile>
          <statelessTestsetInfoReporter>
            <disable>true</disable>
          </statelessTestsetInfoReporter>
          <!-- The same on every machine, and the short ones of the top packages last, so that no thread is left with a long one. -->
          <runOrder>reversealphabetical</runOrder>
          <forkedProcessTimeoutInSeconds>2700</forkedProcessTimeoutInSeconds>
          <trimStackTrace>false</trimStackTrace>
          <includes>
            <include>${test.included}</include>
          </includes>
          <excludes>
            <exclude>${test.omitted}</exclude>
          </excludes>
          <systemPropertyVariables>
            <kringle.root>${root.dir}</kringle.root>
            <kringle.test.training>${test.training}</kringle.test.training>
          </systemPropertyVariables>
          <properties>
            <!-- On a thread of its own, a test that hangs is named with its stack even if it ignores interrupts. -->
            <configurationParameters>
              junit.jupiter.execution.timeout.default = ${test.timeout}
              junit.jupiter.execution.timeout.mode = disabled_on_debug
              junit.jupiter.execution.timeout.thread.mode.default = SEPARATE_THREAD
              junit.jupiter.execution.parallel.enabled = true
              junit.jupiter.execution.parallel.mode.classes.default = concurrent
              junit.jupiter.execution.parallel.config.strategy = fixed
              junit.jupiter.execution.parallel.config.fixed.parallelism = ${test.concurrency}
              junit.jupiter.execution.parallel.config.fixed.max-pool-size = ${test.concurrency}
              jqwik.reporting.onlyFailures = true
              jqwik.database = target/jqwik-database
            </configurationParameters>
          </properties>
        </configuration>
      </plugin>

      <!-- Forbidden calls: everywhere, in tests, and in protocols. -->
      <plugin>
        <groupId>de.thetaphi</groupId>
        <artifactId>forbiddenapis</artifactId>
        <version>${forbiddenapis.version}</version>
        <executions>
          <execution>
            <id>everywhere</id>
            <phase>verify</phase>
            <goals>
              <goal>check</goal>
            </goals>
            <configuration>
              <signaturesFiles>
                <signaturesFile>${root.dir}/tools/lint/forbidden-apis/everywhere.txt</signaturesFile>
              </signaturesFiles>
            </configuration>
          </execution>
          <execution>
            <id>tests</id>
            <phase>verify</phase>
            <goals>
              <goal>testCheck</goal>
            </goals>
            <configuration>
              <signaturesFiles>
                <signaturesFile>${root.dir}/tools/lint/forbidden-apis/everywhere.txt</signaturesFile>
                <signaturesFile>${root.dir}/tools/lint/forbidden-apis/tests.txt</signaturesFile>
              </signaturesFiles>
            </configuration>
          </execution>
          <execution>
            <id>protocols</id>
            <phase>verify</phase>
            <goals>
              <goal>check</goal>
            </goals>
            <configuration>
              <skip>${protocol.rules.skip}</skip>
              <signaturesFiles>
                <signaturesFile>${root.dir}/tools/lint/forbidden-apis/protocols.txt</signaturesFile>
              </signaturesFiles>
              <!-- The edges, where protocols meet sockets, disks and keys; Subnet, which looks up no name; and Sha1, whose result depends on no thread. -->
              <excludes>
                <exclude>io/kringle/ring/Sha1.class</exclude>
                <exclude>io/kringle/ring/Subnet.class</exclude>
                <exclude>io/kringle/transport/dns/**</exclude>
                <exclude>io/kringle/transport/identity/**</exclude>
                <exclude>io/kringle/transport/tcp/**</exclude>
                <exclude>io/kringle/*/http/**</exclude>
                <exclude>io/kringle/storage/**</exclude>
                <exclude>io/kringle/common/io/**</exclude>
                <exclude>io/kringle/common/settings/**</exclude>
                <exclude>io/kringle/*/runtime/**</exclude>
              </excludes>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- The second tier: the tests of the tag integration, in addition to those without a tag. -->
    <profile>
      <id>integration</id>
      <properties>
        <test.tags.excluded>long</test.tags.excluded>
      </properties>
    </profile>
    <!-- The third tier: only the tests of the tag long. -->
    <profile>
      <id>long</id>
      <properties>
        <test.tags>long</test.tags>
        <test.tags.excluded/>
        <test.timeout>10 m</test.timeout>
        <test.training>io.kringle.cli.CdsTrainingRun</test.training>
      </properties>
    </profile>
    <!-- Tests that -Dtest names run whatever their tag is. -->
    <profile>
      <id>named-tests</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <properties>
        <test.tags.excluded/>
        <test.timeout>10 m</test.timeout>
        <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
      </properties>
    </profile>
    <!--
      For a second JDK: what meets the platform, which is sockets, disks, keys, threads and child
      processes. Protocols, simulations and most routes and commands are the same on each.
    -->
    <profile>
      <id>another-jdk</id>
      <properties>
        <test.tags.excluded/>
        <test.timeout>10 m</test.timeout>
        <test.included>
          io/kringle/transport/tcp/**, io/kringle/transport/identity/**, io/kringle/codec/**,
          io/kringle/storage/**, io/kringle/auth/**, io/kringle/http/server/**, **/runtime/disk/**, **/runtime/net/**,
          io/kringle/node/files/**, io/kringle/node/process/**, io/kringle/node/spi/**,
          **/TlsHttpTest.java, **/RealRingTest.java, **/RecordsHttpTest.java, **/WatchHttpTest.java, **/GoldenBytesTest.java,
          **/EmbeddedNodeTest.java, **/BlockingHandlersTest.java, **/KringleActorsTest.java, **/PublicRingTest.java,
          io/kringle/cli/client/**, io/kringle/cli/security/**, io/kringle/cli/worker/**,
          **/CommandsOnARealNodeTest.java, **/RingKeyCommandTest.java, **/LeaseRunTest.java, **/Utf8ArgumentsTest.java
        </test.included>
      </properties>
    </profile>
    <!-- Static analysis of the sources, which takes minutes. -->
    <profile>
      <id>lint</id>
      <modules>
        <module>tools/lint</module>
      </modules>
    </profile>
    <!-- The archive, with its bill of materials. -->
    <profile>
      <id>dist</id>
      <modules>
        <module>tools/dist</module>
      </modules>
    </profile>
    <!-- The benchmarks. See tools/bench/run. -->
    <profile>
      <id>bench</id>
      <modules>
        <module>tools/bench</module>
      </modules>
    </profile>
    <!-- Adds the tests of the web console and WebRTC, which need Chromium and coturn, and download Playwright (200 MB). -->
    <profile>
      <id>browser</id>
      <modules>
        <module>tools/browser</module>
      </modules>
    </profile>
    <!-- The benchmarks that need other systems' libraries. See tools/bench/beside/run. -->
    <profile>
      <id>beside</id>
      <modules>
        <module>tools/bench</module>
        <module>tools/bench/beside</module>
      </modules>
    </profile>

    <!-- What Maven Central requires besides the jars: sources, Javadoc and signatures. See tools/stage-release. -->
    <profile>
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-source-plugin</artifactId>
            <version>3.4.0</version>
            <configuration>
              <skipSource>${publish.skip}</skipSource>
            </configuration>
            <executions>
              <execution>
                <id>sources</id>
                <goals>
                  <goal>jar-no-fork</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-javadoc-plugin</artifactId>
            <version>3.12.0</version>
            <configuration>
              <skip>${publish.skip}</skip>
              <!-- tools/lint runs doc lint. -->
              <doclint>none</doclint>
              <quiet>true</quiet>
              <use>false</use>
              <detectOfflineLinks>false</detectOfflineLinks>
              <additionalJOptions>
                <additionalJOption>-J-XX:TieredStopAtLevel=1</additionalJOption>
                <additionalJOption>-J-XX:+UseSerialGC</additionalJOption>
              </additionalJOptions>
            </configuration>
            <executions>
              <execution>
                <id>javadoc</id>
                <goals>
                  <goal>jar</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-gpg-plugin</artifactId>
            <version>3.2.8</version>
            <configuration>
              <skip>${publish.skip}</skip>
            </configuration>
            <executions>
              <execution>
                <id>signatures</id>
                <goals>
                  <goal>sign</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <id>linux</id>
      <activation>
        <os>
          <name>Linux</name>
        </os>
      </activation>
      <properties>
        <!-- Page faults are expensive in virtual machines. -->
        <test.jvm.system>-XX:+UseTransparentHugePages</test.jvm.system>
      </properties>
    </profile>
    <profile>
      <id>jdk-21</id>
      <activation>
        <jdk>[21,)</jdk>
      </activation>
      <properties>
        <google.java.format.version>1.30.0</google.java.format.version>
        <javac.lint.newer>,-this-escape</javac.lint.newer>
      </properties>
    </profile>
    <profile>
      <!-- Netty, RocksDB and Scala reach for native code and sun.misc.Unsafe, which newer JDKs comment on. -->
      <id>jdk-24</id>
      <activation>
        <jdk>[24,)</jdk>
      </activation>
      <properties>
        <test.jvm.newer>--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow</test.jvm.newer>
      </properties>
    </profile>
  </profiles>
</project>

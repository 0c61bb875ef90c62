<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.kringle</groupId>
  <artifactId>kringle</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>

  <name>Kringle</name>
  <description>A Pastry-style ring for Java: routing by key, a replicated store, topics.</description>

  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
      <distribution>repo</distribution>
    </license>
  </licenses>

  <modules>
    <module>tools/lint</module>
    <module>api</module>
    <module>ring</module>
    <module>simulation/kernel</module>
    <module>routing</module>
    <module>replication</module>
    <module>node/storage</module>
    <module>occ-store</module>
    <module>pubsub</module>
    <module>services/calls</module>
    <module>services/tasks</module>
    <module>gateways/http</module>
    <module>node/runtime</module>
    <module>simulation/testing</module>
    <module>simulation/explorer</module>
    <module>cli</module>
    <module>tools/bench</module>
    <module>samples</module>
    <module>tools/checks</module>
  </modules>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-11-21T00:00:00Z</project.build.outputTimestamp>
    <maven.compiler.release>17</maven.compiler.release>
    <root.dir>${maven.multiModuleProjectDirectory}</root.dir>

    <!-- What the software runs on: docs/dependencies.md says why each is here. -->
    <akka.version>2.8.5</akka.version>
    <jackson.version>2.22.4</jackson.version>
    <jspecify.version>1.0.0</jspecify.version>
    <kryo.version>5.6.2</kryo.version>
    <logback.version>1.6.6</logback.version>
    <micrometer.version>1.17.2</micrometer.version>
    <netty.version>4.1.137.Final</netty.version>
    <picocli.version>4.7.7</picocli.version>
    <caffeine.version>3.2.2</caffeine.version>
    <rocksdb.version>11.8.1</rocksdb.version>
    <scala.version>2.13.11</scala.version>
    <slf4j.version>2.0.20</slf4j.version>

    <!-- What it is tested with. -->
    <archunit.version>1.5.0</archunit.version>
    <assertj.version>3.27.7</assertj.version>
    <awaitility.version>4.3.0</awaitility.version>
    <jqwik.version>1.9.3</jqwik.version>
    <junit.version>5.14.4</junit.version>

    <!--
      What it is checked with. Error Prone after 2.42 and google-java-format after 1.28 need JDK 21 to run; the profile
      jdk-21 takes a google-java-format that runs there and formats alike.
    -->
    <checkstyle.version>12.3.1</checkstyle.version>
    <errorprone.version>2.42.0</errorprone.version>
    <forbiddenapis.version>3.11</forbiddenapis.version>
    <google.java.format.version>1.28.0</google.java.format.version>
    <nullaway.version>0.14.3</nullaway.version>

    <!-- The modules that hold protocols turn this off: see tools/lint/forbidden-apis/protocols.txt. -->
    <protocol.rules.skip>true</protocol.rules.skip>

    <!-- Whether tools/lint/pom.xml checks nothing: the profile quick. -->
    <lint.skip>false</lint.skip>

    <!-- What differs from one JDK to the next: the profiles below fill these in. -->
    <javac.lint.newer/>
    <test.jvm.newer/>
    <!-- The optimizing compiler takes longer than it saves in a minute of tests; only long simulations need it. -->
    <test.jvm.compiler>-XX:TieredStopAtLevel=1</test.jvm.compiler>
    <!-- How many classes of tests of a module run at a time: a simulation uses one core, and a test of processes often waits. -->
    <test.forks>2</test.forks>
    <!-- Tests of this tag run with the profile thorough only. -->
    <test.excluded>long</test.excluded>
    <!-- Which classes of tests run at all: the profile another-jdk. -->
    <test.included>**/*.java</test.included>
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
        <artifactId>kringle-tasks</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.kringle</groupId>
        <artifactId>kringle-http</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.kringle</groupId>
        <artifactId>kringle-node</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.kringle</groupId>
        <artifactId>kringle-sim</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.kringle</groupId>
        <artifactId>kringle-testing</artifactId>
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
        <groupId>org.scala-lang</groupId>
        <artifactId>scala-library</artifactId>
        <version>${scala.version}</version>
      </dependency>
      <dependency>
        <groupId>com.esotericsoftware</groupId>
        <artifactId>kryo</artifactId>
        <version>${kryo.version}</version>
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
      </dependency>
      <dependency>
        <groupId>org.rocksdb</groupId>
        <artifactId>rocksdbjni</artifactId>
        <version>${rocksdb.version}</version>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-core</artifactId>
        <version>${micrometer.version}</version>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-registry-prometheus</artifactId>
        <version>${micrometer.version}</version>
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
    <dependency>
      <groupId>net.jqwik</groupId>
      <artifactId>jqwik</artifactId>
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
          </compilerArgs>
        </configuration>
      </plugin>

      <!-- A class with tests in it runs, whatever it is called. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>3.6.1</version>
        <configuration>
          <argLine>-Djava.util.concurrent.ForkJoinPool.common.parallelism=2 -Xmx2g -XX:+UseSerialGC -XX:+HeapDumpOnOutOfMemoryError -XX:HeapDumpPath=target ${test.jvm.compiler} ${test.jvm.newer}</argLine>
          <forkCount>${test.forks}</forkCount>
          <reuseForks>true</reuseForks>
          <excludedGroups>${test.excluded}</excludedGroups>
          <!-- The same on every machine, and the short ones of the top packages last, so that no fork is left with a long one. -->
          <runOrder>reversealphabetical</runOrder>
          <forkedProcessTimeoutInSeconds>1800</forkedProcessTimeoutInSeconds>
          <trimStackTrace>false</trimStackTrace>
          <includes>
            <include>${test.included}</include>
          </includes>
          <systemPropertyVariables>
            <kringle.root>${root.dir}</kringle.root>
            <kringle.test.shared-classes>${project.build.directory}</kringle.test.shared-classes>
          </systemPropertyVariables>
          <properties>
            <!-- On a thread of its own, a test that hangs is named with its stack even if it ignores interrupts. -->
            <configurationParameters>
              junit.jupiter.execution.timeout.default = 10 m
              junit.jupiter.execution.timeout.mode = disabled_on_debug
              junit.jupiter.execution.timeout.thread.mode.default = SEPARATE_THREAD
              jqwik.reporting.onlyFailures = true
              jqwik.database = target/jqwik-database
            </configurationParameters>
          </properties>
        </configuration>
      </plugin>

      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>format</id>
            <phase>verify</phase>
            <goals>
              <goal>check</goal>
            </goals>
            <configuration>
              <skip>${lint.skip}</skip>
            </configuration>
          </execution>
        </executions>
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
              <!-- The edges, where protocols meet sockets, disks and keys; and Network, which looks up no name. -->
              <excludes>
                <exclude>io/kringle/ring/Network.class</exclude>
                <exclude>io/kringle/ring/identity/**</exclude>
                <exclude>io/kringle/ring/tcp/**</exclude>
                <exclude>io/kringle/ring/disk/**</exclude>
                <exclude>io/kringle/storage/**</exclude>
              </excludes>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!--
      What most changes break, in a quarter of the time: every module compiles, without Error Prone, and the quick tests
      run. Left out are rings of processes, long simulations, and the checks of sources.
    -->
    <profile>
      <id>quick</id>
      <properties>
        <lint.skip>true</lint.skip>
        <forbiddenapis.skip>true</forbiddenapis.skip>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <excludes>
                <exclude>io/kringle/checks/process/**</exclude>
                <exclude>io/kringle/sim/**</exclude>
                <exclude>**/CopiedDirectoryTest.java</exclude>
                <exclude>**/MessageFuzzTest.java</exclude>
                <exclude>**/ReadmeTest.java</exclude>
                <exclude>**/ScriptTest.java</exclude>
              </excludes>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- What CI runs: long simulations and long lives of rings of processes as well. -->
    <profile>
      <id>thorough</id>
      <properties>
        <test.excluded/>
      </properties>
    </profile>
    <!--
      With quick, for a second JDK: what meets the platform, which is sockets, disks, keys and threads. Simulations are the
      same on each.
    -->
    <profile>
      <id>another-jdk</id>
      <properties>
        <test.included>%regex[io/kringle/(ring/(tcp|disk|identity|wire)|store|http|node|cli)/.*]</test.included>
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

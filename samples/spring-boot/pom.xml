<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.kringle</groupId>
    <artifactId>kringle</artifactId>
    <version>0.7.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>kringle-samples-spring-boot</artifactId>

  <name>Kringle Spring Boot sample</name>
  <description>A web shop whose instances are clients of a ring, and share sessions, a cache, a lock and a task queue.</description>

  <properties>
    <publish.skip>true</publish.skip>
    <spring.allowed>true</spring.allowed>
    <!-- Spring Boot reconfigures the logging of the whole JVM. -->
    <test.concurrency>1</test.concurrency>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.kringle</groupId>
      <artifactId>kringle-spring-boot-starter</artifactId>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-webmvc</artifactId>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-actuator</artifactId>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-security</artifactId>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-session</artifactId>
    </dependency>
    <dependency>
      <groupId>net.javacrumbs.shedlock</groupId>
      <artifactId>shedlock-spring</artifactId>
      <exclusions>
        <!-- Spring Boot chooses the version of Spring. -->
        <exclusion>
          <groupId>org.springframework</groupId>
          <artifactId>spring-context</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- The auction's entities. A client needs none of the other samples' dependencies. -->
    <dependency>
      <groupId>io.kringle</groupId>
      <artifactId>kringle-samples</artifactId>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- AuctionUpdateTest starts servers. -->
    <dependency>
      <groupId>io.kringle</groupId>
      <artifactId>kringle-cli</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- The tests start members. -->
    <dependency>
      <groupId>io.kringle</groupId>
      <artifactId>kringle-storage</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.kringle</groupId>
      <artifactId>kringle-testkit</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- ShopAsClientTest runs the shop on this class path. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>runtime-classpath</id>
            <phase>process-test-classes</phase>
            <goals>
              <goal>build-classpath</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputFile>${project.build.directory}/runtime-classpath.txt</outputFile>
            </configuration>
          </execution>
          <execution>
            <id>runtime-libraries</id>
            <phase>none</phase>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>

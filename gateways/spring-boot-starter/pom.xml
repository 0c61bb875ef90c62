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

  <artifactId>kringle-spring-boot-starter</artifactId>

  <name>Kringle Spring Boot starter</name>
  <description>Runs a client, or with kringle-node a member, as a bean of a Spring Boot 4 application.</description>

  <properties>
    <spring.allowed>true</spring.allowed>
    <!-- Spring Boot reconfigures the logging of the whole JVM. -->
    <test.concurrency>1</test.concurrency>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.kringle</groupId>
      <artifactId>kringle-client</artifactId>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter</artifactId>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-health</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-tracing</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>net.javacrumbs.shedlock</groupId>
      <artifactId>shedlock-core</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-session</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.springframework.session</groupId>
      <artifactId>spring-session-core</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-security</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.springframework</groupId>
      <artifactId>spring-tx</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-validation</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-webmvc</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.kringle</groupId>
      <artifactId>kringle-storage</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.kringle</groupId>
      <artifactId>kringle-testing</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.kringle</groupId>
      <artifactId>kringle-testkit</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>

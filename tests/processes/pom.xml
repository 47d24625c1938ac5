<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.consenso</groupId>
    <artifactId>consensus-parent</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>consensus-process-tests</artifactId>

  <name>Consenso :: Tests with processes</name>
  <description>Scenarios with real processes, sockets and disks, which lab/smoke runs; not published</description>

  <properties>
    <skipTests>${skip.outer.tests}</skipTests>
    <remaining.tags>!long</remaining.tags>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <maven.source.skip>true</maven.source.skip>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.consenso</groupId>
      <artifactId>consensus-examples</artifactId>
    </dependency>
    <dependency>
      <groupId>io.consenso</groupId>
      <artifactId>consensus-jackson2</artifactId>
    </dependency>
    <dependency>
      <groupId>io.consenso</groupId>
      <artifactId>consensus-jackson3</artifactId>
    </dependency>
    <dependency>
      <groupId>io.consenso</groupId>
      <artifactId>consensus-s3</artifactId>
    </dependency>
    <dependency>
      <groupId>io.consenso</groupId>
      <artifactId>consensus-testkit</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>redis.clients</groupId>
      <artifactId>jedis</artifactId>
    </dependency>
    <dependency>
      <groupId>io.consenso</groupId>
      <artifactId>consensus-test-fixtures</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <scope>provided</scope>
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
  </dependencies>
</project>

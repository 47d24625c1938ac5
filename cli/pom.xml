<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.consenso</groupId>
    <artifactId>consensus-parent</artifactId>
    <version>${revision}</version>
  </parent>

  <artifactId>consensus-cli</artifactId>
  <name>Consenso :: Command line</name>
  <description>The consenso command, which inspects and changes groups</description>

  <properties>
    <!-- The examples wait for this module, and its tests with processes mostly wait too. -->
    <forkCount>2</forkCount>
    <!-- No test needs the jar with all dependencies. -->
    <cli.shade.skip>true</cli.shade.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.consenso</groupId>
      <artifactId>consensus-raft</artifactId>
    </dependency>
    <dependency>
      <groupId>io.consenso</groupId>
      <artifactId>consensus-paxos</artifactId>
    </dependency>
    <dependency>
      <groupId>io.consenso</groupId>
      <artifactId>consensus-partitions</artifactId>
    </dependency>
    <dependency>
      <groupId>io.consenso</groupId>
      <artifactId>consensus-transport-netty</artifactId>
    </dependency>
    <dependency>
      <groupId>io.consenso</groupId>
      <artifactId>consensus-storage-rocksdb</artifactId>
    </dependency>
    <dependency>
      <groupId>io.consenso</groupId>
      <artifactId>consensus-s3</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.code.gson</groupId>
      <artifactId>gson</artifactId>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>io.consenso</groupId>
      <artifactId>consensus-test-fixtures</artifactId>
      <scope>test</scope>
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

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifest>
              <mainClass>io.consenso.cli.Consenso</mainClass>
            </manifest>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <configuration>
          <skip>${cli.shade.skip}</skip>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Like the other executable jars, this one is built with -Pexecutables. -->
      <id>executables</id>
      <properties>
        <cli.shade.skip>false</cli.shade.skip>
      </properties>
    </profile>
  </profiles>
</project>

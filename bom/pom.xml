<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.consenso</groupId>
    <artifactId>consensus-parent</artifactId>
    <version>${revision}</version>
  </parent>

  <artifactId>consensus-bom</artifactId>
  <packaging>pom</packaging>

  <name>Consenso :: BOM</name>
  <description>The versions of all Consenso modules</description>

  <!-- ./release publishes exactly these modules. -->
  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.consenso</groupId>
        <artifactId>consensus-api</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.consenso</groupId>
        <artifactId>consensus-raft</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.consenso</groupId>
        <artifactId>consensus-paxos</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.consenso</groupId>
        <artifactId>consensus-transport-netty</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.consenso</groupId>
        <artifactId>consensus-storage-rocksdb</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.consenso</groupId>
        <artifactId>consensus-testkit</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.consenso</groupId>
        <artifactId>consensus-coordination</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.consenso</groupId>
        <artifactId>consensus-jackson2</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.consenso</groupId>
        <artifactId>consensus-jackson3</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.consenso</groupId>
        <artifactId>consensus-protobuf</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.consenso</groupId>
        <artifactId>consensus-micrometer</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.consenso</groupId>
        <artifactId>consensus-kubernetes</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.consenso</groupId>
        <artifactId>consensus-shedlock</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.consenso</groupId>
        <artifactId>consensus-spring-integration</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.consenso</groupId>
        <artifactId>consensus-spring-boot-starter</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.consenso</groupId>
        <artifactId>consensus-cli</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
        <configuration>
          <updatePomFile>true</updatePomFile>
          <pomElements>
            <dependencyManagement>extended_interpolate</dependencyManagement>
          </pomElements>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>

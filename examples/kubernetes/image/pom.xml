<?xml version="1.0" encoding="UTF-8"?>
<!-- Packs target/root, which the script "build" fills, as one image for each example. It is not a module of Consenso. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.consenso</groupId>
  <artifactId>consensus-images</artifactId>
  <version>0.9.0-SNAPSHOT</version>

  <properties>
    <image.tag>${project.version}</image.tag>
    <image.architecture>amd64</image.architecture>
    <image.java>java,--enable-native-access=ALL-UNNAMED,-XX:SharedArchiveFile=/app/app.jsa,-XX:+ExitOnOutOfMemoryError,-cp,/app/app.jar</image.java>
  </properties>

  <build>
    <plugins>
      <plugin>
        <groupId>com.google.cloud.tools</groupId>
        <artifactId>jib-maven-plugin</artifactId>
        <version>3.5.4</version>
        <configuration>
          <from>
            <image>scratch</image>
            <platforms>
              <platform>
                <os>linux</os>
                <architecture>${image.architecture}</architecture>
              </platform>
            </platforms>
          </from>
          <container>
            <user>10001:10001</user>
            <!-- The class data archive holds the path of the jar relative to this directory, and this time. -->
            <workingDirectory>/</workingDirectory>
            <filesModificationTime>1970-01-01T00:00:01Z</filesModificationTime>
            <environment>
              <PATH>/bin:/java/bin</PATH>
              <LANG>C.UTF-8</LANG>
            </environment>
          </container>
          <extraDirectories>
            <paths>
              <!-- Two layers, so that a new version of the application does not ship the JVM again. -->
              <path><from>target/root</from><excludes>app,app/**</excludes></path>
              <path><from>target/root/app</from><into>/app</into></path>
            </paths>
            <permissions>
              <permission><file>/bin/*</file><mode>755</mode></permission>
              <permission><file>/java/bin/*</file><mode>755</mode></permission>
              <permission><file>/java/lib/jspawnhelper</file><mode>755</mode></permission>
              <permission><file>/lib*/**</file><mode>755</mode></permission>
              <permission><file>/tmp</file><mode>777</mode></permission>
            </permissions>
          </extraDirectories>
        </configuration>
        <executions>
          <execution>
            <id>kv</id>
            <goals><goal>buildTar</goal></goals>
            <configuration>
              <to><image>localhost/kv:${image.tag}</image></to>
              <container><entrypoint>${image.java},io.consenso.examples.kv.Kv</entrypoint></container>
              <outputPaths><tar>${project.build.directory}/kv.tar</tar></outputPaths>
            </configuration>
          </execution>
          <execution>
            <id>ledger</id>
            <goals><goal>buildTar</goal></goals>
            <configuration>
              <to><image>localhost/ledger:${image.tag}</image></to>
              <container><entrypoint>${image.java},io.consenso.examples.ledger.LedgerCommand</entrypoint></container>
              <outputPaths><tar>${project.build.directory}/ledger.tar</tar></outputPaths>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>

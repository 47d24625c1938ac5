<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0">
  <id>archive</id>
  <formats>
    <format>tar.gz</format>
  </formats>
  <files>
    <file><source>launcher</source><outputDirectory>bin</outputDirectory><destName>consenso</destName><fileMode>0755</fileMode></file>
    <file><source>launcher</source><outputDirectory>bin</outputDirectory><destName>kv</destName><fileMode>0755</fileMode></file>
    <file><source>../LICENSE</source><fileMode>0644</fileMode></file>
    <file><source>NOTICE</source><fileMode>0644</fileMode></file>
    <file><source>README</source><fileMode>0644</fileMode></file>
    <file><source>target/sbom.json</source><fileMode>0644</fileMode></file>
  </files>
  <dependencySets>
    <!-- The jars stay as their makers published them, with their own notices. -->
    <dependencySet>
      <outputDirectory>lib</outputDirectory>
      <useProjectArtifact>false</useProjectArtifact>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
    </dependencySet>
  </dependencySets>
</assembly>

<configuration>
  <appender name="CONSOLE" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{yyyy-MM-dd HH:mm:ss.SSS} %-5level %logger{0} - %msg%n</pattern>
    </encoder>
  </appender>
  <!-- Simulated replicas halt and are taken back all the time, as they should. -->
  <logger name="io.consenso.runtime" level="${consenso.log:-OFF}"/>
  <!-- The autopilot and the partitions warn of each long wait. Their errors are bugs. -->
  <logger name="io.consenso.autopilot" level="${consenso.log:-ERROR}"/>
  <logger name="io.consenso.partitions" level="${consenso.log:-ERROR}"/>
  <root level="WARN">
    <appender-ref ref="CONSOLE"/>
  </root>
</configuration>

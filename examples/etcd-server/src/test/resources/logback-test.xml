<configuration>
  <appender name="CONSOLE" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} [%t] %-5level %logger{20} - %msg%n</pattern>
    </encoder>
  </appender>
  <!-- In a trial replicas halt and processes die all the time, as they should; -Dconsenso.log=WARN shows it. -->
  <logger name="io.consenso.runtime" level="${consenso.log:-OFF}"/>
  <root level="WARN">
    <appender-ref ref="CONSOLE"/>
  </root>
</configuration>

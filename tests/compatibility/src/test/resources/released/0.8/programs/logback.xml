<configuration>
  <appender name="ERRORS" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%level %msg%nopex%n</pattern>
    </encoder>
  </appender>
  <root level="ERROR">
    <appender-ref ref="ERRORS"/>
  </root>
</configuration>

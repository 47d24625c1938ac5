<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{yyyy-MM-dd HH:mm:ss.SSS} %-5level %logger{0} - %msg%n</pattern>
    </encoder>
  </appender>
  <!-- Jedis warns on each connection that it does not negotiate the version of the protocol. -->
  <logger name="redis.clients" level="ERROR"/>
  <!-- kv up sets this for its own process, whose connections end whenever the user kills a node. -->
  <logger name="io.consenso.transport" level="${consenso.transport.log:-INHERITED}"/>
  <root level="INFO">
    <appender-ref ref="console"/>
  </root>
</configuration>

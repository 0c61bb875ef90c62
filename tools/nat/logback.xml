<configuration>
  <!-- Standard output carries the responses of LabHost. -->
  <appender name="errors" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{0} - %msg%n%ex</pattern></encoder>
  </appender>
  <logger name="io.kringle" level="${NAT_LAB_LOG_LEVEL:-INFO}"/>
  <root level="WARN"><appender-ref ref="errors"/></root>
</configuration>

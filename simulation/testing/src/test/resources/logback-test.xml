<!-- Simulated nodes meet faults on purpose, so their warnings are noise. -->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <root level="OFF"/>
</configuration>

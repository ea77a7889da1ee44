<!-- For the tests of all modules that depend on this one. -->
<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{0}: %msg%n</pattern>
    </encoder>
  </appender>
  <!-- Tests cause many warnings on purpose, so only errors are shown. -->
  <root level="ERROR">
    <appender-ref ref="console"/>
  </root>
</configuration>

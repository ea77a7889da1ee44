<configuration>
  <!-- A shell for trying things out says what it was asked for and nothing else. -->
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <root level="OFF"/>
</configuration>

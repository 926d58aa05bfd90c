<?xml version="1.0" encoding="UTF-8"?>
<!--
  Logging for an S3 gateway. It writes two files to -Dcadastre.logs.dir: gateway.log, whose lines also go to standard error, and
  gateway-access.log with one line per request. Both rotate at 64 MB. Give each gateway its own directory.
-->
<Configuration status="warn" shutdownHook="disable">
  <Properties>
    <Property name="dir">${sys:cadastre.logs.dir:-logs}</Property>
    <!-- Line ends are escaped, so that a name cannot forge a line. A stack trace keeps only its own. -->
    <Property name="line">%replace{[%threadName] %logger{1.} - %msg}{\R|[\x1C-\x1E]}{\\n}</Property>
    <Property name="trace">%replace{%xThrowable}{(?!\n(\t|Caused by: |\z))(\R|[\x1C-\x1E])}{\\n}</Property>
    <Property name="pattern">%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX}{UTC} %-5level ${line}%n${trace}</Property>
  </Properties>

  <Appenders>
    <Console name="console" target="SYSTEM_ERR">
      <PatternLayout pattern="${pattern}" alwaysWriteExceptions="false" charset="UTF-8"/>
    </Console>
    <RollingFile name="file" filePermissions="rw-r-----" fileName="${dir}/gateway.log" filePattern="${dir}/gateway.%i.log">
      <PatternLayout pattern="${pattern}" alwaysWriteExceptions="false" charset="UTF-8"/>
      <SizeBasedTriggeringPolicy size="64 MB"/>
      <DefaultRolloverStrategy max="3"/>
    </RollingFile>
    <RollingRandomAccessFile name="access-file" filePermissions="rw-r-----" fileName="${dir}/gateway-access.log" filePattern="${dir}/gateway-access.%i.log"
                             immediateFlush="false">
      <PatternLayout pattern="%msg%n" charset="UTF-8"/>
      <SizeBasedTriggeringPolicy size="64 MB"/>
      <DefaultRolloverStrategy max="10"/>
    </RollingRandomAccessFile>
    <!-- Requests wait for the disk only when this queue is full. No line is dropped. -->
    <Async name="access" bufferSize="4096">
      <AppenderRef ref="access-file"/>
    </Async>
  </Appenders>

  <Loggers>
    <Logger name="io.cadastre" level="${sys:cadastre.logs.level:-INFO}"/>
    <Logger name="io.cadastre.access" level="INFO" additivity="false">
      <AppenderRef ref="access"/>
    </Logger>
    <Root level="WARN">
      <AppenderRef ref="file"/>
      <AppenderRef ref="console"/>
    </Root>
  </Loggers>
</Configuration>

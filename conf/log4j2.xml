<?xml version="1.0" encoding="UTF-8"?>
<!--
  Logging for a master. It writes two files to -Dcadastre.logs.dir (default: logs), named after the master: the server log
  NAME.log, and NAME-audit.log with one line per call. Both rotate at 64 MB. 10 old server logs are kept, and as many old
  audit logs as fit in cadastre.master.audit.log.max; the master passes their number as cadastre.logs.audit.files.
  -Dcadastre.logs.console=INFO also logs to standard error. -Dcadastre.logs.level=DEBUG enables Cadastre's debug messages.
-->
<Configuration status="warn">
  <Properties>
    <Property name="dir">${sys:cadastre.logs.dir:-logs}</Property>
    <Property name="node">${sys:cadastre.node:-master}</Property>
    <!-- Line ends are escaped, so that a name cannot forge a line. A stack trace keeps only its own. -->
    <Property name="line">%replace{[%threadName] %logger{1.} - %msg}{\R|[\x1C-\x1E]}{\\n}</Property>
    <Property name="trace">%replace{%xThrowable}{(?!\n(\t|Caused by: |\z))(\R|[\x1C-\x1E])}{\\n}</Property>
    <Property name="pattern">%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX}{UTC} %-5level ${node} ${line}%n${trace}</Property>
  </Properties>

  <Appenders>
    <RollingFile name="file" filePermissions="rw-r-----" fileName="${dir}/${node}.log" filePattern="${dir}/${node}.%i.log">
      <PatternLayout pattern="${pattern}" alwaysWriteExceptions="false" charset="UTF-8"/>
      <SizeBasedTriggeringPolicy size="64 MB"/>
      <DefaultRolloverStrategy max="10"/>
    </RollingFile>

    <Console name="console" target="SYSTEM_ERR">
      <ThresholdFilter level="${sys:cadastre.logs.console:-OFF}"/>
      <PatternLayout pattern="${pattern}" alwaysWriteExceptions="false" charset="UTF-8"/>
    </Console>

    <!-- A background thread writes audit lines in batches, so calls do not wait for the disk. Old files are not compressed,
         because compression costs about 8% of a busy leader's CPU time. -->
    <RollingRandomAccessFile name="audit" filePermissions="rw-r-----" fileName="${dir}/${node}-audit.log"
                             filePattern="${dir}/${node}-audit.%i.log">
      <PatternLayout pattern="%msg%n" charset="UTF-8"/>
      <SizeBasedTriggeringPolicy size="64 MB"/>
      <DefaultRolloverStrategy max="${sys:cadastre.logs.audit.files:-20}"/>
    </RollingRandomAccessFile>
  </Appenders>

  <Loggers>
    <Logger name="io.cadastre" level="${sys:cadastre.logs.level:-INFO}"/>
    <Logger name="io.cadastre.audit" level="INFO" additivity="false">
      <AppenderRef ref="audit"/>
    </Logger>
    <!-- Ratis, including its shaded gRPC and Netty, is too verbose at INFO. -->
    <Logger name="org.apache.ratis" level="WARN"/>
    <!-- Votes and their reasons explain why a cluster has no leader. -->
    <Logger name="org.apache.ratis.server.impl.LeaderElection" level="INFO">
      <BurstFilter level="INFO" rate="1" maxBurst="300"/>
    </Logger>
    <!-- Rate-limited: a member of another cluster is rejected many times a second, each time with a stack trace. -->
    <Logger name="org.apache.ratis.grpc.server" level="WARN">
      <BurstFilter level="WARN" rate="0.1" maxBurst="20"/>
    </Logger>
    <!-- Rate-limited: a client that breaks the protocol causes a stack trace for each stream. -->
    <Logger name="io.grpc" level="WARN">
      <BurstFilter level="WARN" rate="0.1" maxBurst="20"/>
    </Logger>
    <!-- gRPC warns of each failed host lookup. The failure also appears in the error of the request. -->
    <Logger name="io.grpc.internal.ManagedChannelImpl" level="ERROR"/>
    <Logger name="org.apache.ratis.thirdparty.io.grpc.internal.ManagedChannelImpl" level="ERROR"/>
    <!-- Hadoop logs every retry. The final failure appears in the error of the request. -->
    <Logger name="org.apache.hadoop" level="ERROR"/>
    <!-- The Azure SDK logs each failed attempt as an error. The store reports what still fails after its retries. -->
    <Logger name="com.azure" level="OFF"/>
    <Root level="WARN">
      <AppenderRef ref="file"/>
      <AppenderRef ref="console"/>
    </Root>
  </Loggers>
</Configuration>

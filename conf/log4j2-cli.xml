<?xml version="1.0" encoding="UTF-8"?>
<!--
  Logging for the command line: only errors, to standard error, without stack traces. Commands print their own error
  messages. -Dcadastre.logs.level=DEBUG in CADASTRE_CLI_OPTS enables debug messages.
-->
<Configuration status="error">
  <Appenders>
    <Console name="stderr" target="SYSTEM_ERR">
      <PatternLayout pattern="cadastre: %-5level %logger{1.} - %replace{%msg}{\R|[\x1C-\x1E]}{\\n}%n%throwable{0}" charset="UTF-8"/>
    </Console>
  </Appenders>
  <Loggers>
    <Root level="${sys:cadastre.logs.level:-ERROR}">
      <AppenderRef ref="stderr"/>
    </Root>
  </Loggers>
</Configuration>

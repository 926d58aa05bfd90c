<?xml version="1.0" encoding="UTF-8"?>
<!--
  Builds target/trino-s3a.jar with `mvn package`. Trino needs it to read a mounted bucket through cadastre://; see docs/clients/trino.md.
  Trino's Hadoop has relocated libraries, so the stock hadoop-aws does not link against it. This build applies the same relocations.
-->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.cadastre</groupId>
  <artifactId>trino-s3a</artifactId>
  <version>0.6.0</version>
  <properties>
    <!-- The version of Trino's hadoop-apache jar. -->
    <hadoop.version>3.3.5</hadoop.version>
    <awssdk.version>1.12.797</awssdk.version>
    <internal>io.trino.hadoop.\$internal</internal>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
  </properties>
  <dependencies>
    <dependency>
      <groupId>org.apache.hadoop</groupId>
      <artifactId>hadoop-aws</artifactId>
      <version>${hadoop.version}</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>com.amazonaws</groupId><artifactId>aws-java-sdk-s3</artifactId><version>${awssdk.version}</version></dependency>
    <dependency><groupId>com.amazonaws</groupId><artifactId>aws-java-sdk-sts</artifactId><version>${awssdk.version}</version></dependency>
  </dependencies>
  <build>
    <finalName>trino-s3a</finalName>
    <plugins>
      <plugin><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
      <plugin><artifactId>maven-compiler-plugin</artifactId><version>3.16.0</version></plugin>
      <plugin><artifactId>maven-surefire-plugin</artifactId><version>3.6.1</version></plugin>
      <plugin><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version></plugin>
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <version>3.6.2</version>
        <executions><execution><goals><goal>shade</goal></goals></execution></executions>
        <configuration>
          <createDependencyReducedPom>false</createDependencyReducedPom>
          <artifactSet>
            <!-- Trino has these. -->
            <excludes><exclude>com.fasterxml.jackson.core:*</exclude><exclude>joda-time:*</exclude><exclude>commons-logging:*</exclude></excludes>
          </artifactSet>
          <relocations>
            <relocation><pattern>org.slf4j</pattern><shadedPattern>${internal}.org.slf4j</shadedPattern></relocation>
            <relocation><pattern>org.apache.hadoop.thirdparty</pattern><shadedPattern>${internal}.org.apache.hadoop.thirdparty</shadedPattern></relocation>
            <relocation><pattern>org.apache.commons.lang3</pattern><shadedPattern>${internal}.org.apache.commons.lang3</shadedPattern></relocation>
            <relocation><pattern>org.apache.commons.io</pattern><shadedPattern>${internal}.org.apache.commons.io</shadedPattern></relocation>
            <relocation><pattern>org.apache.commons.collections</pattern><shadedPattern>${internal}.org.apache.commons.collections</shadedPattern></relocation>
          </relocations>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>

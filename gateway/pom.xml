<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.cadastre</groupId>
    <artifactId>cadastre</artifactId>
    <version>0.6.0</version>
  </parent>
  <artifactId>cadastre-gateway</artifactId>
  <dependencies>
    <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-client</artifactId></dependency>
    <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-daemon</artifactId></dependency>
    <dependency><groupId>com.fasterxml</groupId><artifactId>aalto-xml</artifactId><scope>runtime</scope></dependency>
    <!-- Provided: the SDK is installed only in lib/ufs/s3, which bin/cadastre adds to a gateway's class path. -->
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>auth</artifactId>
      <scope>provided</scope>
      <exclusions>
        <exclusion><groupId>*</groupId><artifactId>eventstream</artifactId></exclusion>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>http-auth-aws-eventstream</artifactId></exclusion>
      </exclusions>
    </dependency>
    <!-- Only its model of the service. -->
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>s3</artifactId>
      <scope>test</scope>
      <exclusions>
        <exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>aws-core</artifactId>
      <scope>test</scope>
      <exclusions>
        <exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-core</artifactId><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>
</project>

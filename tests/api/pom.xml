<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.cadastre</groupId>
    <artifactId>cadastre</artifactId>
    <version>0.6.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>cadastre-tests-api</artifactId>
  <description>Compares the Java, gRPC and HTTP APIs and the metrics with those of each release. Only tests; not shipped.</description>
  <dependencies>
    <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-client</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-client-hadoop</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-server</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-server</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-ufs-local</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-ufs-s3</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-ufs-s3</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>org.apache.hadoop</groupId><artifactId>hadoop-client-api</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.hadoop</groupId><artifactId>hadoop-client-runtime</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-core</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-journal</artifactId><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>
</project>

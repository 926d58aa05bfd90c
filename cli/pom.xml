<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.cadastre</groupId>
    <artifactId>cadastre</artifactId>
    <version>0.6.0</version>
  </parent>
  <artifactId>cadastre-cli</artifactId>
  <dependencies>
    <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-client</artifactId></dependency>
    <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-journal</artifactId></dependency>
    <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-ufs-spi</artifactId></dependency>
    <dependency><groupId>net.java.dev.jna</groupId><artifactId>jna</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>io.dropwizard.metrics</groupId><artifactId>metrics-core</artifactId></dependency>
    <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-core</artifactId><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>
</project>

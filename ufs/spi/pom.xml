<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.cadastre</groupId>
    <artifactId>cadastre-ufs</artifactId>
    <version>0.6.0</version>
  </parent>
  <artifactId>cadastre-ufs-spi</artifactId>
  <properties>
    <maven.javadoc.skip>false</maven.javadoc.skip>
  </properties>
  <dependencies>
    <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-core</artifactId></dependency>
    <!-- For core's XmlReader, which the S3 store gets from the process that loads it. -->
    <dependency><groupId>com.fasterxml</groupId><artifactId>aalto-xml</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>com.bucket4j</groupId><artifactId>bucket4j_jdk17-core</artifactId></dependency>
    <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-core</artifactId><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>
</project>

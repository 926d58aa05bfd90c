<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.cadastre</groupId>
    <artifactId>cadastre</artifactId>
    <version>0.6.0</version>
  </parent>
  <artifactId>cadastre-ufs</artifactId>
  <packaging>pom</packaging>
  <modules>
    <module>spi</module>
    <module>testing</module>
    <module>local</module>
    <module>hdfs</module>
    <module>objects</module>
    <module>s3</module>
    <module>azure</module>
  </modules>
</project>

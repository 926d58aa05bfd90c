<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.cadastre</groupId>
    <artifactId>cadastre-ufs</artifactId>
    <version>0.6.0</version>
  </parent>
  <artifactId>cadastre-ufs-objects</artifactId>
  <description>Lookups and listings of any object store. It is installed with each plug-in that uses it.</description>
  <dependencies>
    <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-ufs-spi</artifactId><scope>provided</scope></dependency>
  </dependencies>
</project>

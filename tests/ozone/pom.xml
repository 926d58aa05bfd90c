<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.cadastre</groupId>
  <artifactId>cadastre-tests-ozone</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
  <description>The jars of Apache Ozone that scripts/lib/test-stores downloads. Outside the main build; not shipped.</description>
  <properties>
    <ozone.version>2.2.0</ozone.version>
  </properties>
  <dependencies>
    <dependency><groupId>org.apache.ozone</groupId><artifactId>ozone-mini-cluster</artifactId><version>${ozone.version}</version></dependency>
    <dependency><groupId>org.apache.ozone</groupId><artifactId>ozone-s3gateway</artifactId><version>${ozone.version}</version></dependency>
  </dependencies>
</project>

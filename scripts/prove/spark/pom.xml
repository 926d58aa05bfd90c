<?xml version="1.0" encoding="UTF-8"?>
<!-- Spark and its S3 file system, for scripts/prove/spark-planning alone: no module of the build, which has no use for 300 MB of them. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.cadastre</groupId>
  <artifactId>cadastre-prove-spark</artifactId>
  <version>0.1.0</version>
  <packaging>pom</packaging>
  <properties>
    <spark.version>4.1.4</spark.version>
    <scala.version>2.13</scala.version>
    <!-- What that Spark brings. -->
    <hadoop.version>3.4.2</hadoop.version>
    <awssdk.version>2.57.8</awssdk.version>
  </properties>
  <dependencies>
    <dependency><groupId>org.apache.spark</groupId><artifactId>spark-sql_${scala.version}</artifactId><version>${spark.version}</version></dependency>
    <dependency>
      <groupId>org.apache.hadoop</groupId>
      <artifactId>hadoop-aws</artifactId>
      <version>${hadoop.version}</version>
      <exclusions>
        <!-- All of AWS, 600 MB; the ones below are what S3 needs. -->
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>bundle</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>s3-transfer-manager</artifactId><version>${awssdk.version}</version></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>apache-client</artifactId><version>${awssdk.version}</version></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>sts</artifactId><version>${awssdk.version}</version></dependency>
  </dependencies>
  <profiles>
    <profile>
      <id>spark-3</id>
      <properties>
        <spark.version>3.5.10</spark.version>
        <scala.version>2.12</scala.version>
        <hadoop.version>3.3.4</hadoop.version>
      </properties>
    </profile>
  </profiles>
</project>

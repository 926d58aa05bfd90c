<?xml version="1.0" encoding="UTF-8"?>
<!--
  Real engines, for `scripts/lib/test-engines` and `scripts/bench spark-planning`. This is not a module of the main build, which therefore
  never downloads them. It has no parent, so that Spark keeps the library versions that it ships with.
-->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.cadastre</groupId>
  <artifactId>cadastre-tests-engines</artifactId>
  <version>0.6.0</version>
  <properties>
    <!-- Spark 3.5 and 4.1 do not run on Java 25. -->
    <maven.compiler.release>17</maven.compiler.release>
    <maven.compiler.proc>none</maven.compiler.proc>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <awssdk.version>2.61.10</awssdk.version>
  </properties>
  <dependencies>
    <dependency><groupId>org.apache.spark</groupId><artifactId>spark-sql_${scala.version}</artifactId><version>${spark.version}</version></dependency>
    <dependency>
      <groupId>org.apache.hadoop</groupId>
      <artifactId>hadoop-aws</artifactId>
      <version>${hadoop.version}</version>
      <exclusions>
        <!-- The whole AWS SDK, 600 MB. The three below are what S3 needs. -->
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>bundle</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>s3-transfer-manager</artifactId><version>${awssdk.version}</version></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>apache-client</artifactId><version>${awssdk.version}</version></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>sts</artifactId><version>${awssdk.version}</version></dependency>
  </dependencies>
  <build>
    <directory>target/${profile}</directory>
    <plugins>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.16.0</version>
        <configuration><includes><include>${sources}</include></includes></configuration>
      </plugin>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version></plugin>
    </plugins>
  </build>
  <profiles>
    <profile>
      <id>spark-4</id>
      <activation><activeByDefault>true</activeByDefault></activation>
      <properties>
        <profile>spark-4</profile>
        <spark.version>4.1.4</spark.version>
        <scala.version>2.13</scala.version>
        <!-- The version that this Spark ships with. -->
        <hadoop.version>3.4.2</hadoop.version>
        <sources>**/*.java</sources>
      </properties>
      <dependencies>
        <!-- The tests fail if docs/clients/hadoop-spark.md names other versions of these two. -->
        <dependency><groupId>io.delta</groupId><artifactId>delta-spark_4.1_2.13</artifactId><version>4.4.1</version></dependency>
        <dependency><groupId>org.apache.iceberg</groupId><artifactId>iceberg-spark-runtime-4.1_2.13</artifactId><version>1.11.0</version></dependency>
        <dependency>
          <groupId>org.apache.hadoop</groupId>
          <artifactId>hadoop-distcp</artifactId>
          <version>${hadoop.version}</version>
          <exclusions>
            <!-- Spark brings Hadoop's shaded client, which has all that distcp needs except commons-cli. -->
            <exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion>
          </exclusions>
        </dependency>
        <dependency><groupId>org.apache.hadoop</groupId><artifactId>hadoop-azure</artifactId><version>${hadoop.version}</version></dependency>
        <!-- s3a's magic committer for Spark. Hadoop and the AWS SDK come from above. -->
        <dependency>
          <groupId>org.apache.spark</groupId>
          <artifactId>spark-hadoop-cloud_2.13</artifactId>
          <version>${spark.version}</version>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
        <dependency><groupId>commons-cli</groupId><artifactId>commons-cli</artifactId><version>1.9.0</version></dependency>
        <!-- Hadoop's contract tests, and the versions of JUnit and AssertJ that they were compiled with. -->
        <dependency>
          <groupId>org.apache.hadoop</groupId>
          <artifactId>hadoop-common</artifactId>
          <version>${hadoop.version}</version>
          <classifier>tests</classifier>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
        <dependency><groupId>junit</groupId><artifactId>junit</artifactId><version>4.13.2</version></dependency>
        <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>3.12.2</version></dependency>
      </dependencies>
    </profile>
    <profile>
      <id>spark-3</id>
      <properties>
        <profile>spark-3</profile>
        <spark.version>3.5.10</spark.version>
        <scala.version>2.12</scala.version>
        <hadoop.version>3.3.4</hadoop.version>
        <sources>**/SparkPlanning.java</sources>
      </properties>
    </profile>
  </profiles>
</project>

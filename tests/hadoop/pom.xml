<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.cadastre</groupId>
    <artifactId>cadastre</artifactId>
    <version>0.6.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>cadastre-tests-hadoop</artifactId>
  <description>cadastre:// with the newest Hadoop, against a real master. Only tests; not shipped.</description>
  <dependencies>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>${hadoop.assertj.version}</version><scope>test</scope></dependency>
    <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-client-hadoop</artifactId><scope>test</scope></dependency>
    <!-- A build that stops before `package` gets the client's classes without the libraries of its jar. The AWS SDK brings HttpCore. -->
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId><version>${jackson.version}</version><scope>test</scope></dependency>
    <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-server</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-server</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-client</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-ufs-local</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-ufs-testing</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.hadoop</groupId><artifactId>hadoop-client-api</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.hadoop</groupId><artifactId>hadoop-client-runtime</artifactId><scope>test</scope></dependency>
    <dependency>
      <groupId>org.apache.hadoop</groupId>
      <artifactId>hadoop-common</artifactId>
      <version>${hadoop.version}</version>
      <classifier>tests</classifier>
      <scope>test</scope>
      <exclusions>
        <!-- The two above have what it needs. -->
        <exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-core</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-journal</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-client-hadoop</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency>
      <groupId>org.apache.hadoop</groupId>
      <artifactId>hadoop-distcp</artifactId>
      <version>${hadoop.version}</version>
      <scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <!-- For DistCp. The client jars have only a shaded copy. -->
    <dependency><groupId>commons-cli</groupId><artifactId>commons-cli</artifactId><version>${commons-cli.version}</version><scope>test</scope></dependency>
    <!-- For HadoopSuitesTest: a bucket in memory, and s3a with the few modules of the SDK that it needs. -->
    <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-ufs-s3</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.cadastre</groupId><artifactId>cadastre-ufs-s3</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency>
      <groupId>org.apache.hadoop</groupId>
      <artifactId>hadoop-aws</artifactId>
      <version>${hadoop.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>bundle</artifactId></exclusion>
        <exclusion><groupId>org.wildfly.openssl</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>s3-transfer-manager</artifactId>
      <scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>apache-client</artifactId><scope>test</scope></dependency>
    <!-- s3a and Hadoop's tests expect these from hadoop-common. -->
    <dependency><groupId>org.apache.hadoop.thirdparty</groupId><artifactId>hadoop-shaded-guava</artifactId><version>1.5.0</version><scope>test</scope></dependency>
    <dependency><groupId>org.eclipse.jetty</groupId><artifactId>jetty-util</artifactId><version>9.4.58.v20250814</version><scope>test</scope></dependency>
  </dependencies>
</project>

<?xml version="1.0"?>
<!-- What Hadoop's own tests may expect of cadastre:// over a local directory. docs/clients/hadoop-spark.md says the same in words. -->
<configuration>
  <property><name>fs.contract.is-case-sensitive</name><value>true</value></property>
  <property><name>fs.contract.supports-unix-permissions</name><value>true</value></property>
  <property><name>fs.contract.supports-strict-exceptions</name><value>true</value></property>
  <property><name>fs.contract.supports-getfilestatus</name><value>true</value></property>
  <property><name>fs.contract.supports-settimes</name><value>true</value></property>
  <property><name>fs.contract.supports-atomic-rename</name><value>true</value></property>
  <property><name>fs.contract.supports-atomic-directory-delete</name><value>true</value></property>
  <property><name>fs.contract.supports-content-check</name><value>true</value></property>

  <!-- As HDFS. -->
  <property><name>fs.contract.rename-returns-false-if-source-missing</name><value>true</value></property>
  <property><name>fs.contract.rename-returns-false-if-dest-exists</name><value>true</value></property>

  <!-- Streams are those of the store, here the raw local file system. -->
  <property><name>fs.contract.supports-seek</name><value>true</value></property>
  <property><name>fs.contract.supports-positioned-readable</name><value>true</value></property>
  <property><name>fs.contract.vector-io-overlapping-ranges</name><value>true</value></property>
  <property><name>fs.contract.rejects-seek-past-eof</name><value>true</value></property>

  <!-- What is complete stays as it is. -->
  <property><name>fs.contract.supports-append</name><value>false</value></property>
  <property><name>fs.contract.supports-concat</name><value>false</value></property>
  <!-- Nobody reads a file before it is complete. -->
  <property><name>fs.contract.supports-hflush</name><value>false</value></property>
  <property><name>fs.contract.supports-hsync</name><value>false</value></property>
  <!-- The cluster does not know where the blocks of a file are. -->
  <property><name>fs.contract.supports-block-locality</name><value>false</value></property>
</configuration>

/** What is particular to HDFS: open files, proxy users and the trash. */
package io.cadastre.stores.hdfs;

/** Runs the abstract tests of sync from the module {@code server} on S3 and HDFS. */
package io.cadastre.stores.sync;

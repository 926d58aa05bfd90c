/**
 * Runs Hadoop's own suites on a disk and a bucket, with the store's client and through {@code
 * cadastre://}. Start with {@code HadoopSuitesTest}. A test that passes only with the store's
 * client must be a difference that the manual explains.
 */
package io.cadastre.hadoop.suites;

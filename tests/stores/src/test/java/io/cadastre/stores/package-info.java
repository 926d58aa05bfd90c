/**
 * Tests a master over real stores that need their own libraries: S3 served by s3proxy, and HDFS by
 * its minicluster. Open {@link io.cadastre.stores.S3StoreFixture} first. The expected behavior is
 * in the abstract tests of {@code server}, and for mutations in {@link
 * io.cadastre.stores.AbstractWriteThroughTest}. The other classes define how another program
 * changes each store. No other package imports this one.
 */
package io.cadastre.stores;

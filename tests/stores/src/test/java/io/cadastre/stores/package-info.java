/**
 * Tests a master over real stores that need their own libraries, such as S3 served by s3proxy and
 * HDFS by its minicluster. This package has the fixtures, which define how another program changes
 * each store; open {@link io.cadastre.stores.S3StoreFixture} first. The subpackages have the tests,
 * by subject. No other module imports it.
 */
package io.cadastre.stores;

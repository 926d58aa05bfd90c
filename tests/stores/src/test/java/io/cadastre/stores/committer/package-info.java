/** Tests of the Hadoop client's committer, with s3a on a bucket in memory. */
package io.cadastre.stores.committer;

/** The S3 gateway, between an S3 client and a bucket. */
package io.cadastre.stores.gateway;

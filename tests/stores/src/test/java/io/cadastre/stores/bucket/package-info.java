/**
 * What is particular to the mount of a bucket: keys, markers, uploads, copies and large changes.
 */
package io.cadastre.stores.bucket;

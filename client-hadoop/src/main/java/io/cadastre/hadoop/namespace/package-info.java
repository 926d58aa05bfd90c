/**
 * The cluster's calls by path, and the entries and listings that they return. Open {@code Cluster}
 * first. Invariant: a truncated listing is never presented as complete.
 *
 * <p>Not API: a type is public only for the other packages of this client.
 */
package io.cadastre.hadoop.namespace;

/**
 * The client's settings in an engine's configuration: the masters, the token, the user and the
 * trusted certificates. Open {@code Settings} first.
 *
 * <p>Not API: a type is public only for the other packages of this client.
 */
package io.cadastre.hadoop.config;

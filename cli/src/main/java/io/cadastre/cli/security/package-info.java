/**
 * {@code cadastre security}: manages the certificates and access tokens of a cluster. Open {@link
 * io.cadastre.cli.security.SecurityCommand} first.
 */
package io.cadastre.cli.security;

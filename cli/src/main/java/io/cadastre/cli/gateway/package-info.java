/**
 * {@code cadastre gateway}: runs an S3 gateway, and creates its access keys. Start with {@link
 * io.cadastre.cli.gateway.GatewayStartCommand}. The gateway's module is loaded by name, so that the
 * command line needs neither Netty nor the AWS SDK.
 */
package io.cadastre.cli.gateway;

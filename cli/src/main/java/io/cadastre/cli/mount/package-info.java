/**
 * The commands that manage mounts: {@code fs mount}, {@code mounts}, {@code update-mount} and
 * {@code unmount}. Start with {@code MountCommand}. Imported only by {@code cli.fs}.
 */
package io.cadastre.cli.mount;

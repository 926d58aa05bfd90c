/**
 * The interfaces that a store implements. Open {@link io.cadastre.ufs.spi.UnderFileSystem} first:
 * its Javadoc is the contract, and {@code AbstractUnderFileSystemTest} in the module {@code
 * ufs/testing} tests that contract. {@link io.cadastre.ufs.spi.UnderFileSystems} finds and opens
 * stores by URI. {@link io.cadastre.ufs.spi.UfsFiles} holds Cadastre's own small files,
 * independently of mounts, and {@code AbstractUfsFilesTest} tests its contract. {@link
 * io.cadastre.ufs.spi.CheckRun} and {@link io.cadastre.ufs.spi.CommonChecks} serve {@code fs
 * check-mount}.
 *
 * <p>Imports the JDK, {@code core.path} and {@code core.error}. Imported by the stores, by {@code
 * ufs.decorate}, and by the server's mount, namespace and sync packages.
 *
 * <p>Invariant: a lookup has three results: present, absent or unknown. An error of any kind is
 * unknown, never absent.
 */
package io.cadastre.ufs.spi;

/**
 * Decorators that each add one behavior to any store. They are applied in this order, outermost
 * first:
 *
 * <ol>
 *   <li>{@link io.cadastre.ufs.decorate.BreakerUnderFileSystem} stops sending requests to a store
 *       that does not respond.
 *   <li>{@link io.cadastre.ufs.decorate.DeadlineUnderFileSystem} releases callers from a store that
 *       hangs.
 *   <li>{@link io.cadastre.ufs.decorate.RootGuardUnderFileSystem} rejects a root that is not the
 *       mounted one.
 *   <li>{@link io.cadastre.ufs.decorate.CountingUnderFileSystem} counts requests.
 *   <li>{@link io.cadastre.ufs.decorate.RatedUnderFileSystem} enforces the mount's rate limit.
 *   <li>{@link io.cadastre.ufs.decorate.ObservedUnderFileSystem} times requests.
 *   <li>{@link io.cadastre.ufs.decorate.ContextLoaderUnderFileSystem} sets a plug-in's class
 *       loader.
 * </ol>
 *
 * <p>{@link io.cadastre.ufs.decorate.DeadlineFiles} and {@link
 * io.cadastre.ufs.decorate.ContextLoaderFiles} decorate a store's {@link
 * io.cadastre.ufs.spi.UfsFiles}.
 *
 * <p>Imports {@code ufs.spi}, {@code core.time}, {@code core.error} and the JDK. Imported by the
 * server's mount package and by tests.
 *
 * <p>Invariant: a decorator never turns unknown into absent, and keeps the contract of {@link
 * io.cadastre.ufs.spi.UnderFileSystem}.
 */
package io.cadastre.ufs.decorate;

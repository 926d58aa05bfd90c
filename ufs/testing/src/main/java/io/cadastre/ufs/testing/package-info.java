/**
 * Tools for testing with stores. Open {@link io.cadastre.ufs.testing.MemoryStore} first: a test can
 * change it without the cluster's knowledge, and make it fail, hang or pause. {@link
 * io.cadastre.ufs.testing.AbstractUnderFileSystemTest} is the suite that every store must pass.
 *
 * <p>Imports {@code ufs.spi}, {@code core.path}, JUnit and AssertJ. Imported only by tests, and
 * never shipped.
 *
 * <p>Invariant: the memory store follows the SPI's contract exactly. A test that needs other
 * behavior declares it in a {@link io.cadastre.ufs.testing.FaultPlan}.
 */
package io.cadastre.ufs.testing;

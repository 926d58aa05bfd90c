/**
 * Starts a master. {@link io.cadastre.server.bootstrap.ServerMain} is the process, and {@link
 * io.cadastre.server.bootstrap.MasterServer} wires its components. It may import every package, and
 * no package imports it. Invariant: components receive their dependencies through constructors, and
 * only from this package.
 */
package io.cadastre.server.bootstrap;

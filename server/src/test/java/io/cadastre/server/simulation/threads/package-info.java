/** The simulated forms of the thread pools that a whole process shares. */
package io.cadastre.server.simulation.threads;

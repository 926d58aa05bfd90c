/**
 * What other systems define about users: {@link io.cadastre.core.user.ServiceAccounts} has the
 * names of Kubernetes, and {@link io.cadastre.core.user.IdCommand} the groups of the host. {@link
 * io.cadastre.core.user.TrustedUsers} knows who has opened a local connection. Imports the JDK,
 * `core.file` and `core.thread`.
 */
package io.cadastre.core.user;

/**
 * The differential test of permissions: a NameNode and the kernel decide what Cadastre may allow.
 * Open {@code Run} first. {@code Generator} draws the users, a {@code Tree} and each {@code Call},
 * {@code Step} judges the two outcomes, and {@code Difference} lists the accepted exceptions.
 *
 * <p>The test has no model of the permission rules: each expected decision comes from the store.
 * Both sides hold the same tree before each call. Nobody imports this package.
 */
package io.cadastre.stores.permissions;

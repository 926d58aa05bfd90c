/**
 * {@link io.cadastre.core.repository.RepositoryFiles}, the interface for Cadastre's own files, such
 * as backups. It is in {@code core} because the journal writes these files and the stores hold
 * them, and neither depends on the other. Imports no other Cadastre package.
 */
package io.cadastre.core.repository;

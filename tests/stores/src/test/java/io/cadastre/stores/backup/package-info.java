/** Backup repositories in stores, and restores into a mount. */
package io.cadastre.stores.backup;

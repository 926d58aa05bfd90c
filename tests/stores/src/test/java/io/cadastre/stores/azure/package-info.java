/** The read-only mount of an Azure container, and its clients. */
package io.cadastre.stores.azure;

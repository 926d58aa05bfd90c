/** The Hadoop client and the Python client on real stores. */
package io.cadastre.stores.clients;

/** The events of stores, from their queues and webhooks to a feed. */
package io.cadastre.stores.events;

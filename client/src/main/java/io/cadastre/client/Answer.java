package io.cadastre.client;

/**
 * The result of a call, and the master and state that served it.
 *
 * @param <T> the type of the value, usually a message of the API
 */
public record Answer<T>(T value, Served served) {}

package io.cadastre.bench.http;

/**
 * A request and the response that it must get.
 *
 * @param request the request line, headers and body, in ASCII
 * @param bodyPart text that the body of the response must contain
 * @param mustComplete whether the request is retried even after the load's time is over
 * @param onResponse runs when the request has its final response
 */
public record HttpCall(
    String request, int status, String bodyPart, boolean mustComplete, Runnable onResponse) {}

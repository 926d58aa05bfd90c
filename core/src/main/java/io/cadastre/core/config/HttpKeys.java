package io.cadastre.core.config;

import static io.cadastre.core.config.KeyBuilder.key;

import java.util.List;

/** The HTTP port. */
@ConfigSection("HTTP")
public interface HttpKeys {
  ConfigKey<Boolean> HTTP_ENABLED =
      key("cadastre.master.http.enabled", ValueTypes.bool())
          .defaultValue("true")
          .doc(
              "Whether the master serves the HTTP API, the web page, /metrics and /health on"
                  + " its HTTP port.");

  ConfigKey<List<String>> HTTP_HOSTS =
      key("cadastre.master.http.hosts", ValueTypes.strings("host names"))
          .defaultValue("")
          .doc(
              "Additional names that are accepted in the Host header of requests to a loopback"
                  + " address, separated by commas. Add the name of a reverse proxy on the same"
                  + " machine here.");

  ConfigKey<Integer> HTTP_THREADS =
      key("cadastre.master.http.threads", ValueTypes.integer(8, 1024, "threads"))
          .defaultValue("32")
          .doc(
              "The number of threads for HTTP requests that block. Four serve /metrics, /health and"
                  + " the web page; the others serve /v1/diff, /v1/quorum and /v1/report. Other"
                  + " requests hold no thread while they wait.");

  ConfigKey<Integer> HTTP_CONNECTIONS_MAX =
      key("cadastre.master.http.connections.max", ValueTypes.integer(16, 1_000_000, "connections"))
          .defaultValue("10000")
          .doc(
              "The number of open HTTP connections, but at most half of the process's limit on open"
                  + " files. Above 90% of it, the master closes idle connections early.");
}

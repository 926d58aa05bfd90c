package io.cadastre.hadoop.http;

import io.cadastre.hadoop.config.Settings;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.util.Arrays;
import java.util.Map;
import org.apache.hadoop.fs.FileAlreadyExistsException;
import org.apache.hadoop.fs.ParentNotDirectoryException;
import org.apache.hadoop.fs.PathIsNotEmptyDirectoryException;
import org.apache.hadoop.security.AccessControlException;

/**
 * An error as the cluster reports it: the code by which to branch, and the master's advice on
 * retries.
 */
public final class Refusal extends IOException {
  private static final long serialVersionUID = 1;

  /** The code for a master that has refused {@link ClientVersion}. */
  static final String OLDER_MASTER = "OLDER_MASTER";

  /** Whether to send the request again. */
  public enum Retry {
    NEVER,
    /** To the next master, until the timeout. */
    UNTIL_TIMEOUT,
    /** Only a few times: a store fails. */
    LIMITED
  }

  private final String code;
  private final Retry retry;
  private final boolean isFinal;
  private String progressId;
  private boolean excluded;

  private Refusal(String code, String message, Retry retry, boolean isFinal) {
    super(message);
    this.code = code;
    this.retry = retry;
    this.isFinal = isFinal;
  }

  /**
   * What an answer says.
   *
   * @param body the object that the command line prints with {@code --json}
   */
  static Refusal of(int httpStatus, String body) {
    try {
      Map<String, Object> answer = Json.read(body);
      Object error = answer.get("error");
      // A proxy may send JSON too, but without advice.
      if (error instanceof Map && ((Map<?, ?>) error).containsKey("retry")) {
        return ofError((Map<?, ?>) error);
      }
    } catch (IOException e) {
      // Another program than a master has answered.
    }
    return new Refusal(
        "",
        "HTTP status " + httpStatus + remedy(httpStatus) + ": " + body.trim(),
        retryWithoutAdvice(httpStatus),
        false);
  }

  private static Refusal ofError(Map<?, ?> error) {
    String code = String.valueOf(error.get("code"));
    Object context = error.get("context");
    String message = String.valueOf(error.get("message"));
    if (context instanceof Map && ClientVersion.FIELD.equals(((Map<?, ?>) context).get("field"))) {
      // Not final, because this master has not checked whether another one has made the change.
      return new Refusal(
          OLDER_MASTER,
          "A master is older than this client, which needs release "
              + ClientVersion.VERSION
              + " or later. Upgrade all masters first, or use the jar of their release",
          Retry.NEVER,
          false);
    }
    Refusal refusal =
        new Refusal(
            code,
            message,
            retry(String.valueOf(error.get("retry"))),
            "failed".equals(error.get("outcome")));
    Object progress = context instanceof Map ? ((Map<?, ?>) context).get("progress id") : null;
    refusal.progressId = progress == null ? null : progress.toString();
    refusal.excluded = context instanceof Map && ((Map<?, ?>) context).containsKey("excluded");
    return refusal;
  }

  private static String remedy(int httpStatus) {
    if (httpStatus == HttpURLConnection.HTTP_PROXY_AUTH) {
      return " (the proxy requires valid credentials; install a java.net.Authenticator, or add the"
          + " masters to http.nonProxyHosts)";
    }
    return httpStatus / 100 == 3
        ? " (the client does not follow redirects; set "
            + Settings.MASTERS
            + " to the final address)"
        : "";
  }

  private static Retry retry(String advice) {
    switch (advice) {
      case "elsewhere":
      case "later":
        return Retry.UNTIL_TIMEOUT;
      case "limited":
        return Retry.LIMITED;
      default:
        return Retry.NEVER;
    }
  }

  /** For the response of a proxy. */
  private static Retry retryWithoutAdvice(int httpStatus) {
    return Arrays.asList(429, 502, 503, 504).contains(httpStatus)
        ? Retry.UNTIL_TIMEOUT
        : Retry.NEVER;
  }

  /** What went wrong when a part of the answer had been sent. */
  public static Refusal of(Map<String, Object> line) {
    Refusal refusal = ofError((Map<?, ?>) line.get("error"));
    // The advice "never" is for the expired view, and each request of this client gets a new one.
    return refusal.is("VIEW_EXPIRED")
        ? new Refusal(refusal.code, refusal.getMessage(), Retry.UNTIL_TIMEOUT, false)
        : refusal;
  }

  public boolean is(String expected) {
    return code.equals(expected);
  }

  /** Whether the mount's exclusions have caused this exception or its cause, or may have. */
  public static boolean isForExclusion(Throwable error) {
    return error instanceof Refusal
        ? ((Refusal) error).excluded
        : error != null && isForExclusion(error.getCause());
  }

  /** Null unless the change is still running. Then it differs whenever the change has advanced. */
  String progressId() {
    return progressId;
  }

  public Retry retry() {
    return retry;
  }

  /** Whether no attempt of the change took effect, and none will. */
  public boolean isFinal() {
    return isFinal;
  }

  /** The exception that callers of Hadoop's FileSystem expect. */
  public IOException forHadoop(String path) {
    switch (code) {
      case "NOT_FOUND":
        return because(new FileNotFoundException(getMessage()));
      case "ALREADY_EXISTS":
      case "NOT_A_FILE":
        return because(new FileAlreadyExistsException(getMessage()));
      case "NOT_A_DIRECTORY":
        return because(new ParentNotDirectoryException(getMessage()));
      case "NOT_EMPTY":
        return because(new PathIsNotEmptyDirectoryException(path));
      case "PERMISSION_DENIED":
      case "UNAUTHENTICATED":
        return because(new AccessControlException(getMessage()));
      default:
        return this;
    }
  }

  private IOException because(IOException known) {
    known.initCause(this);
    return known;
  }
}

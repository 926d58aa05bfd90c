package io.cadastre.ufs.hdfs;

import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import java.io.EOFException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.hadoop.fs.FileAlreadyExistsException;
import org.apache.hadoop.fs.InvalidPathException;
import org.apache.hadoop.fs.ParentNotDirectoryException;
import org.apache.hadoop.fs.PathIsNotEmptyDirectoryException;
import org.apache.hadoop.fs.UnresolvedLinkException;
import org.apache.hadoop.hdfs.protocol.AlreadyBeingCreatedException;
import org.apache.hadoop.hdfs.protocol.QuotaExceededException;
import org.apache.hadoop.hdfs.server.namenode.SafeModeException;
import org.apache.hadoop.ipc.Client;
import org.apache.hadoop.ipc.RemoteException;
import org.apache.hadoop.ipc.RetriableException;
import org.apache.hadoop.ipc.StandbyException;
import org.apache.hadoop.net.ConnectTimeoutException;
import org.apache.hadoop.security.AccessControlException;
import org.apache.hadoop.security.authorize.AuthorizationException;

/**
 * The one table from Hadoop's exceptions to kinds. What is not in it is UNKNOWN, which is always
 * safe, but for changes that a name node refused.
 *
 * <p>Hadoop's client repeats a request at another name node when an answer is lost. Name nodes
 * remember what they answered to the requests marked `AtMostOnce` in `ClientProtocol` (`create`,
 * `delete`, `rename2`), and say it again; so what they refuse was never done. For the others see
 * {@link HdfsTree#changeUnremembered}.
 */
final class HdfsErrors {
  /** The server's word: the first that fits. */
  private static final List<Map.Entry<Class<?>, Kind>> SAID =
      List.of(
          Map.entry(FileNotFoundException.class, Kind.ABSENT),
          Map.entry(ParentNotDirectoryException.class, Kind.NOT_A_DIRECTORY),
          Map.entry(PathIsNotEmptyDirectoryException.class, Kind.NOT_EMPTY),
          Map.entry(FileAlreadyExistsException.class, Kind.EXISTS),
          Map.entry(AlreadyBeingCreatedException.class, Kind.EXISTS),
          Map.entry(AccessControlException.class, Kind.DENIED),
          Map.entry(QuotaExceededException.class, Kind.REFUSED),
          Map.entry(UnresolvedLinkException.class, Kind.UNSUPPORTED),
          Map.entry(SafeModeException.class, Kind.UNAVAILABLE));

  /**
   * In the trace that a server puts behind its reason, if the name node itself threw it. A Router
   * passes that trace on, and has another one if it could not reach the name node.
   */
  private static final String BY_NAME_NODE =
      "\tat org.apache.hadoop.hdfs.server.namenode.NameNodeRpcServer.";

  private static final String INVALID_NAME = InvalidPathException.class.getName();

  /** As above, of classes that only a server has, or that are no IOExceptions. */
  private static final Map<String, Kind> SAID_BY_NAME =
      Map.of(
          "org.apache.hadoop.hdfs.protocol.FSLimitException$PathComponentTooLongException",
          Kind.REFUSED,
          "org.apache.hadoop.hdfs.protocol.FSLimitException$MaxDirectoryItemsExceededException",
          Kind.REFUSED,
          INVALID_NAME,
          Kind.REFUSED,
          "org.apache.hadoop.hdfs.protocol.SnapshotException",
          Kind.REFUSED,
          "org.apache.hadoop.HadoopIllegalArgumentException",
          Kind.REFUSED);

  /** Nobody was there to take the last attempt; one before it, if any, may have been taken. */
  private static final List<Class<?>> NOBODY_THERE =
      List.of(
          ConnectException.class,
          ConnectTimeoutException.class,
          NoRouteToHostException.class,
          UnknownHostException.class,
          StandbyException.class,
          RetriableException.class);

  private static final Pattern NOT_FOR_USERS =
      Pattern.compile(
          "; *For more details see:.*$|(?:[a-z]\\w*\\.)+[A-Z]\\w*(?:Exception|Error): ");

  /** What to do about a failure to authenticate, by a part of Hadoop's message. */
  private static final List<Map.Entry<Pattern, String>> REMEDIES =
      List.of(
          Map.entry(
              Pattern.compile("SIMPLE authentication is not enabled|cannot authenticate via"),
              "the NameNode requires Kerberos, so set "
                  + HdfsSettings.CONF_DIR
                  + ", "
                  + HdfsSettings.PRINCIPAL
                  + " and "
                  + HdfsSettings.KEYTAB),
          Map.entry(
              Pattern.compile("asks us to fall back to SIMPLE"),
              "the NameNode does not use Kerberos, so mount it without the Kerberos options"),
          Map.entry(
              Pattern.compile("Failed to specify server's Kerberos principal"),
              "set dfs.namenode.kerberos.principal in the site files"),
          Map.entry(
              Pattern.compile("not allowed to impersonate|Unauthorized connection for super-user"),
              "allow that with the NameNode's hadoop.proxyuser keys, or remove "
                  + HdfsSettings.USER),
          Map.entry(
              Pattern.compile("GSS initiate failed"),
              "check that the KDC is reachable, and that it knows the principal in"
                  + " dfs.namenode.kerberos.principal"));

  private HdfsErrors() {}

  /** What a server threw, as what it threw; anything else as it is. */
  private static Exception unwrapped(Exception failure) {
    return failure instanceof RemoteException remote ? remote.unwrapRemoteException() : failure;
  }

  private static Kind kindOf(Exception failure, boolean change) {
    Exception said = unwrapped(failure);
    // In a cluster of two name nodes, safe mode comes wrapped as something to retry.
    if (is(SafeModeException.class, said) || reasonOf(said).contains("is in safe mode")) {
      return Kind.UNAVAILABLE;
    }
    for (Map.Entry<Class<?>, Kind> entry : SAID) {
      if (is(entry.getKey(), said)) {
        return entry.getValue();
      }
    }
    if (failure instanceof RemoteException remote) {
      Kind byName = SAID_BY_NAME.get(remote.getClassName());
      if (byName != null) {
        return byName;
      }
    }
    boolean nobody = NOBODY_THERE.stream().anyMatch(type -> is(type, said));
    if (!change) {
      return nobody ? Kind.UNAVAILABLE : Kind.UNKNOWN;
    }
    if (failure instanceof RemoteException remote && !isByNameNode(remote)) {
      // A Router may have passed the change on before it lost the name node.
      return Kind.UNKNOWN;
    }
    if (nobody) {
      return wasRepeated() ? Kind.UNKNOWN : Kind.UNAVAILABLE;
    }
    // Encryption zones, paths that are too long, and all else that has no exception of its own.
    return said == failure ? Kind.UNKNOWN : Kind.REFUSED;
  }

  /** Whether a full call queue has rejected the request before it was run. */
  static boolean isThrottling(RemoteException answer) {
    return String.valueOf(answer.getMessage()).contains("Server too busy");
  }

  private static boolean isByNameNode(RemoteException answer) {
    return String.valueOf(answer.getMessage()).contains(BY_NAME_NODE);
  }

  /** Whether this thread's last request was sent, or tried to be sent, more than once. */
  static boolean wasRepeated() {
    return Client.getRetryCount() > 0;
  }

  private static boolean is(Class<?> type, Exception failure) {
    return type.isInstance(failure);
  }

  /**
   * For a user: the first line, since servers append their stack trace, without names of classes
   * and the page on the web that Hadoop's client adds.
   */
  static String reasonOf(Throwable failure) {
    if (failure instanceof EOFException) {
      return "the NameNode closed the connection";
    }
    String text =
        failure.getMessage() == null ? failure.getClass().getSimpleName() : failure.getMessage();
    String first = text.lines().findFirst().orElse("");
    return NOT_FOR_USERS.matcher(first).replaceAll("");
  }

  /**
   * A request that changes nothing failed.
   *
   * @return `Cannot ACTION URI: REASON`
   */
  static UfsException failed(String action, String uri, Exception failure) {
    return failed(kindOf(failure, false), action, uri, failure);
  }

  /** A request that was to change something failed: less is certain. */
  static UfsException changeFailed(String action, String uri, Exception failure) {
    return failed(kindOf(failure, true), action, uri, failure);
  }

  static UfsException unknown(String action, String uri, Exception failure) {
    return failed(Kind.UNKNOWN, action, uri, failure);
  }

  private static UfsException failed(Kind kind, String action, String uri, Exception failure) {
    return new UfsException(
        kind,
        "Cannot " + action + " " + uri + ": " + withRemedy(reasonOf(unwrapped(failure))),
        failure);
  }

  private static String withRemedy(String reason) {
    return REMEDIES.stream()
        .filter(entry -> entry.getKey().matcher(reason).find())
        .map(entry -> reason.replaceFirst("\\.$", "") + "; " + entry.getValue())
        .findFirst()
        .orElse(reason);
  }

  /** Whether the server has refused the connection's user, before it has read the request. */
  static boolean isUnauthorized(Exception failure) {
    return unwrapped(failure) instanceof AuthorizationException;
  }

  /** Whether the server said that it cannot have such a name. */
  static boolean isInvalidName(UfsException failure) {
    return failure.getCause() instanceof RemoteException remote
        && remote.getClassName().equals(INVALID_NAME);
  }

  /** Whether the server answered, with an exception that it has no name for. */
  static boolean isUnnamed(UfsException failure) {
    return failure.getCause() instanceof RemoteException remote
        && remote.getClassName().equals(IOException.class.getName());
  }
}

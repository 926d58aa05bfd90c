package io.cadastre.hadoop.store;

import io.cadastre.hadoop.config.Settings;
import io.cadastre.hadoop.http.DaemonThreads;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.security.PrivilegedExceptionAction;
import java.util.Arrays;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.logging.Logger;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.security.UserGroupInformation;
import org.apache.hadoop.security.token.DelegationTokenIssuer;
import org.apache.hadoop.security.token.Token;

/**
 * The delegation tokens of a mounted store, which a job may never use. If the store fails or does
 * not respond in time, the job gets a warning and no token. For one collection of tokens.
 */
public final class StoreTokens implements DelegationTokenIssuer {
  private final DelegationTokenIssuer store;
  private final long timeoutMillis;
  private boolean failed;

  private StoreTokens(DelegationTokenIssuer store, long timeoutMillis) {
    this.store = store;
    this.timeoutMillis = timeoutMillis;
  }

  /**
   * The conversion is here so that an old Hadoop can load the caller, which then explains itself.
   */
  public static DelegationTokenIssuer[] ofStores(FileSystem[] stores, long timeoutMillis) {
    return of(stores, timeoutMillis);
  }

  private static DelegationTokenIssuer[] of(DelegationTokenIssuer[] stores, long timeoutMillis) {
    return stores == null
        ? null
        : Arrays.stream(stores)
            .map(store -> new StoreTokens(store, timeoutMillis))
            .toArray(DelegationTokenIssuer[]::new);
  }

  @Override
  public String getCanonicalServiceName() {
    try {
      return store.getCanonicalServiceName();
    } catch (RuntimeException e) {
      return skip(e); // Its host name cannot be resolved.
    }
  }

  @Override
  public Token<?> getDelegationToken(String renewer) throws IOException {
    return request(() -> store.getDelegationToken(renewer));
  }

  @Override
  public DelegationTokenIssuer[] getAdditionalTokenIssuers() throws IOException {
    return of(request(store::getAdditionalTokenIssuers), timeoutMillis);
  }

  /** Uses another thread, because HDFS's client retries an unreachable host for 15 minutes. */
  private <T> T request(PrivilegedExceptionAction<T> call) throws IOException {
    if (failed) {
      return null;
    }
    UserGroupInformation user = UserGroupInformation.getCurrentUser();
    FutureTask<T> task = new FutureTask<>(() -> user.doAs(call));
    new DaemonThreads("cadastre-store-tokens").newThread(task).start();
    try {
      return task.get(timeoutMillis, TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      return skip(e.getCause());
    } catch (TimeoutException e) {
      return skip("no response within " + Settings.TIMEOUT);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("Interrupted while collecting delegation tokens");
    } finally {
      task.cancel(true);
    }
  }

  private <T> T skip(Object reason) {
    failed = true;
    Logger.getLogger(StoreTokens.class.getName())
        .warning("The job gets no delegation token for " + store + ": " + reason);
    return null;
  }
}

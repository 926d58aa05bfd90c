import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.apache.hadoop.hive.conf.HiveConf;
import org.apache.hadoop.hive.metastore.HiveMetaStore;
import org.apache.hadoop.hive.metastore.RetryingHMSHandler;
import org.apache.hadoop.hive.metastore.api.ThriftHiveMetastore;
import org.apache.hadoop.hive.ql.DriverFactory;
import org.apache.hadoop.hive.ql.IDriver;
import org.apache.hadoop.hive.ql.processors.CommandProcessorResponse;
import org.apache.hadoop.hive.ql.session.SessionState;
import org.apache.thrift.server.TThreadPoolServer;
import org.apache.thrift.transport.TServerSocket;

/**
 * A Hive metastore on loopback port args[0], which Hive 3's own launcher cannot bind to. Port args[1] runs each line that it receives in
 * Hive's driver.
 */
public class HiveServers {
  public static void main(String[] args) throws Exception {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    HiveConf conf = new HiveConf();
    TThreadPoolServer metastore =
        new TThreadPoolServer(
            new TThreadPoolServer.Args(new TServerSocket(new InetSocketAddress(loopback, Integer.parseInt(args[0]))))
                .processor(
                    new ThriftHiveMetastore.Processor<>(
                        RetryingHMSHandler.getProxy(conf, new HiveMetaStore.HMSHandler("metastore", conf, false), false))));
    new Thread(metastore::serve).start();
    HiveConf client = new HiveConf();
    client.set("hive.metastore.uris", "thrift://127.0.0.1:" + args[0]);
    SessionState.start(client).err = System.err;
    try (ServerSocket statements = new ServerSocket(Integer.parseInt(args[1]), 5, loopback)) {
      System.out.println("HIVE STARTED");
      while (true) {
        try (Socket socket = statements.accept()) {
          String statement = new BufferedReader(new InputStreamReader(socket.getInputStream(), "UTF-8")).readLine();
          socket.getOutputStream().write((run(client, statement) + "\n").getBytes("UTF-8"));
        }
      }
    }
  }

  private static String run(HiveConf conf, String statement) {
    try (IDriver driver = DriverFactory.newDriver(conf)) {
      CommandProcessorResponse response = driver.run(statement);
      List<String> rows = new ArrayList<>();
      while (response.getResponseCode() == 0 && driver.getResults(rows)) {}
      return response.getResponseCode() == 0 ? rows.toString() : "FAILED: " + response.getErrorMessage();
    } catch (Exception | LinkageError e) {
      e.printStackTrace();
      return "FAILED: " + e;
    }
  }
}

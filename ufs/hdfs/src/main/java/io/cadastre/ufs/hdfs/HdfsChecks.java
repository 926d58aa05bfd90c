package io.cadastre.ufs.hdfs;

import io.cadastre.ufs.spi.CheckRun;
import io.cadastre.ufs.spi.Finding;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException;
import java.io.IOException;
import java.util.Optional;
import org.apache.hadoop.hdfs.protocol.AclException;
import org.apache.hadoop.hdfs.protocol.ClientProtocol;
import org.apache.hadoop.ipc.RemoteException;

/** The checks of `fs check-mount` that only HDFS has. They change nothing. */
record HdfsChecks(HdfsTree tree, HdfsConnection connection) {
  void run(CheckRun run) {
    run.check("acl support", this::acls);
    if (connection.impersonatesCallers()) {
      run.check("proxy user", deadline -> impersonation(run.request().user()));
    }
  }

  private Finding acls(StoreDeadline deadline) {
    try {
      tree.ask(
          "read the ACL of",
          "",
          deadline,
          () -> connection.nameNode().getAclStatus(tree.absolute("")));
      return Finding.ok("The NameNode has ACLs; policies such as Ranger's are not checked");
    } catch (UfsException e) {
      if (e.getCause() instanceof RemoteException remote
          && remote.getClassName().equals(AclException.class.getName())) {
        return Finding.ok("The NameNode has ACLs disabled, so only modes apply");
      }
      throw e;
    }
  }

  /** The NameNode checks an impersonation when it accepts the connection. */
  private Finding impersonation(String user) {
    if (connection.isOwnUser(user)) {
      return Finding.skipped(user + " is the mount's own user; pass --test-user with another one");
    }
    try {
      connection.send(Optional.of(user), ClientProtocol::getServerDefaults);
      return Finding.ok("The NameNode lets the mount act as " + user);
    } catch (IOException e) {
      throw HdfsErrors.failed("check the impersonation for", tree.uriOf(""), e);
    } catch (UfsException e) {
      if (e.kind() != UfsException.Kind.DENIED) {
        throw e;
      }
      return Finding.failed(
          e.getMessage(),
          "Allow the impersonation, or pass --test-user with a user who will change this mount");
    }
  }
}

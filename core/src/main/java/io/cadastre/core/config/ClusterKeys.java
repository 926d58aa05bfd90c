package io.cadastre.core.config;

import static io.cadastre.core.config.ConfigScope.CLIENT;
import static io.cadastre.core.config.ConfigScope.MASTER;
import static io.cadastre.core.config.KeyBuilder.key;

import java.nio.file.Path;

/** The members of the cluster, and this master's identity and storage. */
@ConfigSection("Cluster and addresses")
public interface ClusterKeys {
  ConfigKey<ClusterMembers> CLUSTER_MEMBERS =
      key("cadastre.cluster.members", ValueTypes.clusterMembers())
          .scopes(MASTER, CLIENT)
          .defaultValue("m1=127.0.0.1:19870:19871:19872")
          .doc(
              "All masters, each as NAME=HOST:RAFT:RPC:HTTP: its name, the host at which"
                  + " the others reach it, and its ports for Raft, gRPC clients and HTTP. Use the same"
                  + " list on every master. A master takes its own ports from the entry with its name.");

  ConfigKey<String> MASTER_NAME =
      key("cadastre.master.name", new NodeNameType())
          .defaultValue("m1")
          .doc(
              "This master's name, which must be listed in cadastre.cluster.members. It cannot"
                  + " be changed once the storage directory is formatted.");

  ConfigKey<String> MASTER_BIND_ADDRESS =
      key("cadastre.master.bind.address", ValueTypes.host())
          .defaultValue("127.0.0.1")
          .doc(
              "The address on which this master listens. An address other than loopback"
                  + " requires TLS, and a cadastre.security.authentication without simple.");

  ConfigKey<Path> MASTER_STORAGE_DIR =
      key("cadastre.master.storage.dir", ValueTypes.path())
          .defaultValue("data/master")
          .doc(
              "The directory for this master's identity, Raft log (raft/) and inode store"
                  + " (store/). Each master needs its own. A relative path is resolved against the"
                  + " working directory of the process.");

  ConfigKey<Long> MASTER_DISK_FREE_MIN =
      key("cadastre.master.disk.free.min", ByteSizeType.between("0", "1TB"))
          .machineDefault(MachineDefault.DISK_FREE_MIN)
          .doc(
              "When the disk of the storage directory has less free space than this, the master"
                  + " hands over and refuses writes, so that the disk cannot fill up in the middle of"
                  + " a write.");

  ConfigKey<Long> AUDIT_LOG_MAX =
      key("cadastre.master.audit.log.max", ByteSizeType.between("64MB", "1TB"))
          .machineDefault(MachineDefault.AUDIT_LOG)
          .doc(
              "The disk space for rotated audit logs, which are 64MB each. The master deletes the"
                  + " oldest ones beyond it.");
}

package io.cadastre.cli.fs;

import io.cadastre.cli.base.CommandGroup;
import io.cadastre.cli.base.HadoopWords;
import io.cadastre.cli.base.Subcommands;
import io.cadastre.cli.check.CheckMountCommand;
import io.cadastre.cli.copy.CpCommand;
import io.cadastre.cli.copy.GetCommand;
import io.cadastre.cli.copy.MvCommand;
import io.cadastre.cli.copy.PutCommand;
import io.cadastre.cli.feed.FeedCommand;
import io.cadastre.cli.feed.InvalidateCommand;
import io.cadastre.cli.feed.WatchCommand;
import io.cadastre.cli.mount.MountCommand;
import io.cadastre.cli.mount.MountsCommand;
import io.cadastre.cli.mount.UnmountCommand;
import io.cadastre.cli.mount.UpdateMountCommand;
import io.cadastre.cli.sync.DiffCommand;
import io.cadastre.cli.sync.LoadMetadataCommand;
import io.cadastre.cli.sync.SyncCancelCommand;
import io.cadastre.cli.sync.SyncStatusCommand;
import io.cadastre.cli.xattr.XattrCommand;
import picocli.CommandLine.Command;

@Subcommands({
  LsCommand.class,
  StatCommand.class,
  MkdirCommand.class,
  TouchCommand.class,
  CreateCommand.class,
  CompleteCommand.class,
  CatCommand.class,
  HeadCommand.class,
  TailCommand.class,
  CpCommand.class,
  GetCommand.class,
  PutCommand.class,
  RmCommand.class,
  RmdirCommand.class,
  MvCommand.class,
  ChmodCommand.class,
  ChownCommand.class,
  ChgrpCommand.class,
  GetfaclCommand.class,
  XattrCommand.class,
  CountCommand.class,
  DuCommand.class,
  FindCommand.class,
  InventoryCommand.class,
  ExistsCommand.class,
  TestCommand.class,
  WaitCommand.class,
  MountCommand.class,
  CheckMountCommand.class,
  UpdateMountCommand.class,
  UnmountCommand.class,
  MountsCommand.class,
  LoadMetadataCommand.class,
  InvalidateCommand.class,
  SyncStatusCommand.class,
  SyncCancelCommand.class,
  CancelCommand.class,
  DiffCommand.class,
  WatchCommand.class,
  FeedCommand.class
})
@Command(
    name = "fs",
    description = "Work with files, directories and mounts.",
    preprocessor = HadoopWords.class)
public final class FsCommand extends CommandGroup {}

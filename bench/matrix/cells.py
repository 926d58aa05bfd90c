"""The dimensions of the matrix, and how a cell's figures are printed."""
from dataclasses import dataclass
from math import inf
from typing import NamedTuple, Optional

STORES = ["bucket", "hdfs", "hdfs-events", "disk"]
CHANGES = ["create", "rename", "delete"]
OPERATIONS = ["status", "absent", "list", "glob", "recursive", "du", "open", *CHANGES]

# For each interface, the kind of its worker and the own client of each store that it serves.
JAVA_CLIENTS = {"bucket": "AWS SDK", "hdfs": "HDFS client", "disk": "java.nio"}
INTERFACES = {"java": ("java", JAVA_CLIENTS),
              "http": ("java", JAVA_CLIENTS),
              "hadoop": ("java", {"bucket": "s3a", "hdfs": "HDFS client", "disk": "Hadoop local"}),
              "python": ("fsspec", {"bucket": "s3fs", "hdfs": "WebHDFS", "disk": "fsspec local"}),
              "gateway": ("java", {"bucket": "AWS SDK"}),
              "command": ("command", {"bucket": "aws s3", "hdfs": "hadoop fs", "disk": "coreutils"})}

HEADER = ("| Store | Tree | Interface | Operation | Own client | Results | Own, ms | Cadastre, ms | Speed | Own requests "
          "| Cadastre's requests | Problem |\n|---|---|---|---|---|---:|---:|---:|---:|---:|---:|---|")


def kind_of(store: str) -> str:
    return store.partition("-")[0]


class Cell(NamedTuple):
    store: str
    interface: str
    operation: str

    def exists(self) -> bool:
        """The command line reads and writes contents only on a disk."""
        needs_disk = self.interface == "command" and self.operation in ("open", "create")
        return kind_of(self.store) in INTERFACES[self.interface][1] and (self.store == "disk" or not needs_disk)

    def own_client(self) -> str:
        return INTERFACES[self.interface][1][kind_of(self.store)]


class Figures(NamedTuple):
    """Of one side of a cell. After a timeout, `seconds` is the time limit."""

    seconds: float
    requests: Optional[int] = None
    timed_out: bool = False


@dataclass
class Row:
    cell: Cell
    tree: str
    results: int = 0
    own: Optional[Figures] = None
    cadastre: Optional[Figures] = None
    problem: str = ""

    def speed(self) -> float:
        """Infinite without figures, and zero if only Cadastre has timed out."""
        if not self.own or not self.cadastre or self.own.timed_out and self.cadastre.timed_out:
            return inf
        return 0 if self.cadastre.timed_out else self.own.seconds / self.cadastre.seconds

    def __str__(self) -> str:
        sides = self.own, self.cadastre
        times = [f"{'> ' * side.timed_out}{side.seconds * 1000:,.3f}" if side else "" for side in sides]
        requests = [f"{side.requests:,}" if side and side.requests is not None else "" for side in sides]
        speed = f"{'> ' * self.own.timed_out}{self.speed():.3g}" if self.own and self.speed() < inf else ""
        return "| " + " | ".join([self.cell.store, self.tree, self.cell.interface, self.cell.operation, self.cell.own_client(),
                                  f"{self.results:,}", *times, speed, *requests, self.problem]) + " |"

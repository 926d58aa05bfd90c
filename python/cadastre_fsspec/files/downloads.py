"""Creates and replaces files on this host, outside the namespace. The old contents stay until the new ones are complete."""

import os
import shutil
import stat
from contextlib import ExitStack, contextmanager, suppress
from io import BytesIO
from tempfile import TemporaryFile
from typing import IO, Iterator, Optional

from .attributes import Permissions, create_local, inherit_locally
from .writing import temporary_name


@contextmanager
def local_target(path: str) -> Iterator[IO[bytes]]:
    """Publishes what the block writes, unless the block fails. Like cp(1), follows a symbolic link."""
    old = os.stat(path) if os.path.exists(path) else None
    if old and not stat.S_ISREG(old.st_mode) or path.endswith(os.sep):  # A pipe has no contents to keep, and a directory fails.
        with open(path, "wb") as out:
            yield out
    elif old and not old.st_size:  # Probably a temporary file, which its creator reads through an open descriptor.
        with _overwritten(path) as out:
            yield out
    else:
        with _staged(path, old) as out:
            yield out


@contextmanager
def _staged(path: str, old: Optional[os.stat_result]) -> Iterator[IO[bytes]]:
    """Renames a new file over the old one. Where that would change more than the contents, copies it into the old one."""
    real = os.path.realpath(path)
    temporary = os.path.join(os.path.dirname(real), temporary_name())
    with ExitStack() as cleanup:
        cleanup.callback(_remove, temporary)
        if old:
            os.close(os.open(path, os.O_WRONLY))  # A rename would ignore the file's mode.
        else:
            os.makedirs(os.path.dirname(os.path.abspath(path)), exist_ok=True)
        try:
            new: IO[bytes] = cleanup.enter_context(open(create_local(temporary, private=bool(old)), "w+b"))
        except OSError as error:
            if not old:
                raise OSError(error.errno, error.strerror, path) from None
            new = cleanup.enter_context(TemporaryFile())
        yield new
        new.flush()
        os.close(os.dup(new.fileno()))  # NFS reports a failed write when a descriptor is closed.
        if not os.path.exists(path) or _prepare_rename(new.fileno(), path):
            if os.name == "nt":  # Windows cannot rename an open file.
                new.close()
            try:
                os.replace(temporary, real)
                return
            except OSError:  # The file is a mount point, for example, or its directory is read-only.
                if new.closed or not old:
                    raise
        new.seek(0)
        with _overwritten(path) as out:
            shutil.copyfileobj(new, out)


def _prepare_rename(new: int, path: str) -> bool:
    """Gives the new file the owner and the permissions of the old one. False if the old file should get the contents instead."""
    if _is_open_here(path):
        return False
    permissions, old = Permissions.of_file(path), os.stat(path)
    inherit_locally(new, permissions)
    with suppress(OSError, AttributeError):
        os.fchown(new, old.st_uid, -1)
    kept = Permissions.of_file(new) == permissions and os.stat(new).st_uid == old.st_uid
    return kept or old.st_nlink > 1  # The other hard links keep their contents.


def _is_open_here(path: str) -> bool:
    """After a rename, such a descriptor would still read the old contents."""
    file = os.stat(path)
    for descriptor in os.listdir("/dev/fd") if os.path.isdir("/dev/fd") else ():
        with suppress(OSError):
            if os.path.samestat(os.fstat(int(descriptor)), file):
                return True
    return False


@contextmanager
def _overwritten(path: str) -> Iterator[IO[bytes]]:
    """Writes in place, and restores the old contents after a failure."""
    size = os.path.getsize(path)
    with TemporaryFile() if size else BytesIO() as saved:
        if size:
            with open(path, "rb") as old:
                shutil.copyfileobj(old, saved)
        try:
            with open(path, "wb") as out:
                yield out
        except BaseException:
            saved.seek(0)
            with open(path, "wb") as out:
                shutil.copyfileobj(saved, out)
            raise


def _remove(path: str) -> None:
    with suppress(OSError):
        os.unlink(path)

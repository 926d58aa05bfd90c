"""`UPath("cadastre:///...")`. Importing this module needs universal_pathlib, which finds it by an entry point."""

from upath import UPath


class CadastrePath(UPath):
    """Without a class of its own, the protocol's paths cause a warning, and cannot be pickled."""

    __slots__ = ()

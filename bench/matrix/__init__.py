"""The driver of `scripts/bench matrix`, and its Python workers. Start with __main__.py.

The Java workers are in the package io.cadastre.stores.matrix of the module tests/stores.
"""

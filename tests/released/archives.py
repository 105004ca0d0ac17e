"""Packs and unpacks the data that a release left behind.

An archive leaves out each directory `tls`, so that the repository has no private key of a certificate.
"""
# mypy: disallow-untyped-defs
import pathlib
import tarfile

import zstandard


def pack(archive: pathlib.Path, directories: dict[str, pathlib.Path]) -> None:
    """`directories` has each directory under its name in the archive."""
    with open(archive, "wb") as file, zstandard.ZstdCompressor(level=19).stream_writer(file) as packed, \
            tarfile.open(fileobj=packed, mode="w|") as entries:
        for name, directory in directories.items():
            entries.add(directory, name, filter=lambda entry: None if entry.name.endswith("/tls") else entry)


def unpack(archive: pathlib.Path, into: pathlib.Path) -> None:
    with open(archive, "rb") as file, zstandard.ZstdDecompressor(max_window_size=2**27).stream_reader(file) as packed, \
            tarfile.open(fileobj=packed, mode="r|") as entries:
        entries.extractall(into)

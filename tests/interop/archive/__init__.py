"""The archive against real servers of S3: `./dev interop archive`."""

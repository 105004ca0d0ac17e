"""The registry with the OCI conformance suite and with clients of images: `./dev interop images`."""

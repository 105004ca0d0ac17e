"""The mesh with Envoy, the libraries of gRPC, curl and the gateway: `./dev interop mesh`."""

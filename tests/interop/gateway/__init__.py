"""The gateway against foreign programs: `./dev interop gateway`."""

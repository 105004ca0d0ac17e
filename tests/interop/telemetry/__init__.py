"""OpenTelemetry's SDKs and its collector against the gateway: `./dev interop telemetry`."""

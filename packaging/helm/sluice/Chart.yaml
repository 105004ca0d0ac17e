apiVersion: v2
name: sluice
description: A guarded cluster of the Sluice message broker, with optional gateways
type: application
# Both versions are that of CMakeLists.txt. A test compares them.
version: 0.4.0
appVersion: "0.4.0"
# The -0 admits the versions of providers, such as 1.34.1-eks-1234.
kubeVersion: ">=1.25.0-0"
keywords: [broker, kafka, queue, discovery]

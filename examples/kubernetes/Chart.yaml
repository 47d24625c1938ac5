apiVersion: v2
name: consenso
description: A group of Consenso that founds, scales and repairs itself. Copy this chart for your own application.
type: application
version: 0.9.0-SNAPSHOT
kubeVersion: ">=1.27.0-0"

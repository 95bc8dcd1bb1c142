"""Reads Delta and Iceberg folders that their real runtimes wrote, with and without their connectors."""

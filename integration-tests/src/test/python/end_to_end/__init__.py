"""Whole jobs on published models and data."""

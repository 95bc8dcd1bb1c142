"""Runs every subcommand and documented script once, shortened, from an empty folder."""

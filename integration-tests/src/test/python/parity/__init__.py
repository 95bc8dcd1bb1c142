"""Runs the same models and rows through Waggle and through transformers, TRL and PEFT."""

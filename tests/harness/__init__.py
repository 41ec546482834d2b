"""Starts servers, ensembles, clients and networks for tests, and waits for conditions; see README.md."""

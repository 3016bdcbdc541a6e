"""Calls that are not one RPC each.

groups.py   many small calls in one RPC
pages.py    one list over many RPCs
"""

"""Writes the reference: `make reference`.

__main__.py       writes the files, or checks them
rpcs.py           collects what the protos and the declarations say about each RPC
rpc_page.py       shows it as a page
sdk_page.py       the page of the SDK's public names
settings_page.py  the page of all settings and variables
"""

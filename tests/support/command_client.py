"""Runs `gaia` in a fork of `command_server`: `python -IS command_client.py SOCKET ARGUMENT...`."""

import _socket  # `socket` takes longer to load than all the rest
import marshal
import os
import sys

if __name__ == "__main__":
    connection = _socket.socket(_socket.AF_UNIX)
    connection.connect(sys.argv[1])
    streams = b"".join(number.to_bytes(4, sys.byteorder) for number in range(3))
    connection.sendmsg([b"."], [(_socket.SOL_SOCKET, _socket.SCM_RIGHTS, streams)])
    connection.sendall(marshal.dumps((sys.argv[2:], dict(os.environ), os.getcwd())))
    code = connection.recv(1)
    sys.exit(code[0] if code else "error: the fork has ended without an exit code")

"""Runs Python in a fork of `command_server`, and ends as that fork ends.

`python -IS command_client.py SOCKET DESCRIPTOR ARGUMENT...`: the fork writes its id to DESCRIPTOR,
unless that is `-`.
"""

import _signal
import _socket  # `signal` and `socket` take longer to load than all the rest
import marshal
import os
import sys

if __name__ == "__main__":
    _, address, descriptor, *arguments = sys.argv
    connection = _socket.socket(_socket.AF_UNIX)
    connection.connect(address)
    for_pid = os.open(os.devnull, os.O_WRONLY) if descriptor == "-" else int(descriptor)
    files = b"".join(each.to_bytes(4, sys.byteorder) for each in (0, 1, 2, for_pid))
    connection.sendmsg([b"."], [(_socket.SOL_SOCKET, _socket.SCM_RIGHTS, files)])
    os.close(for_pid)
    leads_session = os.getsid(0) == os.getpid()
    request = (arguments, dict(os.environ), os.getcwd(), os.umask(0), leads_session)
    connection.sendall(marshal.dumps(request))
    answer = connection.recv(8)
    if not answer:
        sys.exit("error: the fork has ended without an exit code")
    if (code := int(answer)) < 0:
        if -code != _signal.SIGKILL:
            _signal.signal(-code, _signal.SIG_DFL)
        os.kill(os.getpid(), -code)
    os._exit(code)

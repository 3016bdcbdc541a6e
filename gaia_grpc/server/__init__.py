"""One peer as a process: its log, with all that this log needs around it, and the client port.

process.py      runs a peer until a signal stops it
allocator.py    keeps freed buffers for the next messages
peer_server.py  builds the peer, starts and stops it
hosted.py       a log that is ready to be started
embedded.py     the log of the own Raft: a data directory, and a port for other peers
streamed.py     the log over an external stream
peer_port.py    the port for other peers
"""

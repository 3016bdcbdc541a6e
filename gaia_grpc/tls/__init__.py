"""The certificates of a secure peer. Imported only where the data directory has a folder `tls/`.

certificates.py    makes and checks certificates
folder.py          the files in `tls/`, and the certificates that a peer shows now
doubts.py          says what is wrong with another peer's certificate
join_token.py      the line with which a machine joins the cluster
joining.py         that machine's side
ports.py           gRPC credentials from the certificates
"""

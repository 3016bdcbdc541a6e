"""Shows the certificates of a secure peer in a server of Python's own `ssl`."""

import ssl
import tempfile
from pathlib import Path

from gaia_grpc.tls.folder import TlsFolder


class ServedCertificates:
    """A TLS context that follows the certificates of the peer."""

    def __init__(self, folder: TlsFolder) -> None:
        self._folder = folder
        self._context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
        self._shown: object = None

    def newest(self) -> ssl.SSLContext:
        """Loads the newest certificate, which new connections then see."""
        current = self._folder.current
        if current is not self._shown:
            self._shown = current
            pair = current.for_clients or current.own
            # Python takes certificates from files only.
            with tempfile.TemporaryDirectory() as private:
                path = Path(private) / "pair.pem"
                path.write_bytes(pair.key + b"\n" + pair.certificate)
                self._context.load_cert_chain(path)
        return self._context

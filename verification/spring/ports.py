"""Ports for servers that cannot report the one that they chose."""

import socket
import sys


def reserve_port(cleanup):
    """Bound but not listening, the port stays free for its server and is not given to a client."""
    reserved = cleanup.enter_context(socket.socket())
    reserved.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    reserved.bind(("127.0.0.1", 0))
    port = reserved.getsockname()[1]
    if sys.platform != "linux":  # Elsewhere the server could not bind it.
        reserved.close()
    return port

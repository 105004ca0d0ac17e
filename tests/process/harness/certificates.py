"""Certificates that the `openssl` command makes, as an operator would, and strict clients of Python's ssl."""
import socket
import ssl
import subprocess


def make_pair(directory, name, hosts="DNS:localhost,IP:127.0.0.1", key="ec", days=30):
    """Writes NAME.pem and NAME.key, a certificate that signs itself. Returns their paths."""
    certificate, private = directory / f"{name}.pem", directory / f"{name}.key"
    kind = ["ec", "-pkeyopt", "ec_paramgen_curve:P-256"] if key == "ec" else [key]
    subprocess.run(["openssl", "req", "-x509", "-newkey", *kind, "-nodes", "-days", str(days), "-subj", f"/CN={name}",
                    "-addext", f"subjectAltName={hosts}", "-addext", "keyUsage=digitalSignature,keyCertSign",
                    "-out", certificate, "-keyout", private], check=True, capture_output=True)
    return certificate, private


def trusting(ca=None):
    """A client's context. Without `ca` it accepts every certificate."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    if ca is None:
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    else:
        context.load_verify_locations(ca)
        context.verify_flags |= ssl.VERIFY_X509_STRICT
    return context


def connect(port, context, name="localhost"):
    return context.wrap_socket(socket.create_connection(("127.0.0.1", port), timeout=30), server_hostname=name)


def presented(port):
    """The PEM of the certificate that a new connection gets."""
    with connect(port, trusting()) as connection:
        return ssl.DER_cert_to_PEM_cert(connection.getpeercert(True))

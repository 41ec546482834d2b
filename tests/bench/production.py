"""production.py -- configures three servers as docs/production.md does: TLS on all links, a password, and an archive.

ZooKeeper has no archive and no list of users. It also keeps its default metrics provider, so Prometheus costs it nothing.
"""
import base64
import hashlib
from pathlib import Path

from bench import ensemble
from harness import certificates
from harness.network import free_port

CREDENTIAL = "app:secret"


def new_ensemble(kind, authority):
    """Three servers of KIND with certificates of AUTHORITY, which are not started yet."""
    members = ensemble.Three([kind] * 3, cfg={
        **ensemble.CFG, **authority.settings(prefix="ssl.quorum."), "sslQuorum": "true", "ssl.clientAuth": "none",
        "enforce.auth.enabled": "true", "enforce.auth.schemes": "digest", "4lw.commands.whitelist": "srvr,ruok,isro"})
    users, archive = Path(members.home, "users"), Path(members.home, "archive")
    users.touch(0o600)
    users.write_bytes(b"app:%s\n" % base64.b64encode(hashlib.sha1(CREDENTIAL.encode()).digest()))
    archive.mkdir()
    for member in members:
        certificates.with_tls(member, authority)
        if member.is_java:
            member.cfg["ssl.sslProvider"] = "OPENSSL"  # its bundled BoringSSL is faster than the JDK's TLS
        else:
            member.cfg.update({"enforce.auth.digestUsers": users, "archive.dir": archive,
                               "metricsProvider.className": "org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider",
                               "metricsProvider.httpHost": member.host, "metricsProvider.httpPort": free_port()})
    return members


def hosts(members):
    return ",".join("%s:%d" % (member.host, member.secure_port) for member in members)

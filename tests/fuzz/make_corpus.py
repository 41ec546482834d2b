#!/usr/bin/env python3
"""make_corpus.py -- writes the seeds of the fuzz targets, one file each: recorded frames and log records, and pieces
of the files in tests/golden, which upstream's server wrote.

    make_corpus.py        writes corpus/<target>/<name>

The hex is that of the unit tests (tests/unit/wire), which name its source.  Some targets read a selection from
the first byte: records the number of the record in records.def, multi 0 for multi and 1 for multiRead, snapshot 0
for plain, 1 for gzip, 2 for snappy.
"""
import base64
import os
import re
import struct
import tarfile

HERE = os.path.dirname(os.path.abspath(__file__))
WORLD = "00000001 0000001f 00000005 776f726c64 00000006 616e796f6e65"
STAT = ("0000000000000002 0000000000000002 000001a202d050fb 000001a202d050fb 00000000 00000001 "
        "00000000 0000000000000000 00000002 00000001 0000000000000003")
END = "ffffffff 01 ffffffff"


def kinds():
    """Names of the records in the order of the table."""
    with open(os.path.join(HERE, "../../src/wire/records.def"), encoding="utf-8") as table:
        return re.findall(r"^ZK_RECORD\((\w+)\)", table.read(), re.M)


RECORDS = {
    "survey_request": "00000003 01 0000000d 00000001 2f 00000000 00000014",
    "survey_question": "0000000000000001 ffffffffffffffff 0000000000000007 00000004 00 00000005 00000001 2f "
                       "00000001 00000002 6970 00000003 3a3a31",
    "survey_piece": "0000000000000001 ffffffffffffffff 0000000000000007 0000000000000002 00000000 00000001 01 "
                    "01 00000000 00000001 0000000000000003 01",
    "connect_request": "00000000 0000000000000000 00007530 0000000000000000 00000010 "
                       "00000000000000000000000000000000 00",
    "connect_response": "00000000 00007530 0100001c82df0000 00000010 "
                        "d369bb3764d2f870693828fb4da33cb7 00",
    "create_request": "00000002 2f61 00000002 6869 " + WORLD + " 00000000",
    "create_ttl_request": "00000002 2f61 ffffffff " + WORLD + " 00000005 0000000000000064",
    "create2_response": "00000004 2f612f62 " + STAT,
    "get_data_request": "00000002 2f61 01",
    "get_data_response": "00000002 6869 " + STAT,
    "get_children2_response": "00000002 00000001 61 00000001 62 " + STAT,
    "children_page_request": "00000002 2f61 00 00000001 62 00000002",
    "children_page_response": "00000002 00000001 63 00000001 64 " + STAT + " 00000001",
    "get_acl_response": WORLD + STAT,
    "set_data_request": "00000002 2f61 00000001 78 ffffffff",
    "set_watches2": "0000000000000000 00000001 00000002 2f61 00000000 ffffffff 00000000 00000000",
    "whoami_response": "00000002 00000006 646967657374 00000003 626f62 00000002 6970 00000009 "
                       "3132372e302e302e31",
    "quorum_packet": "00000002 0000000100000001 00000003 010203 00000001 00000002 6970 00000001 78",
    "watcher_event": "00000003 00000003 00000002 2f61",
    "multi_txn": "00000002 00000002 00000006 00000002 2f61 ffffffff 00000004 fffffffe",
}
FRAMES = {
    "connect": "0000002d 00000000 0000000000000000 00007530 0000000000000000 00000010 "
               "00000000000000000000000000000000 00",
    "connect_old": "0000002c 00000000 0000000000000000 00007530 0000000000000000 00000010 "
                   "00000000000000000000000000000000",
    "two_pings": "00000008 fffffffe 0000000b 00000008 fffffffe 0000000b",
    "get_data_cut": "0000000f 00000003 00000004 00000002",
    "http": "47455420 2f20485454502f312e31",
    "ceiling": "00001000",
}
CREATE = "00000001 00 ffffffff 00000002 2f62 00000000 " + WORLD + " 00000000 "
MULTI = {
    "write": "00 " + CREATE + "0000000d 00 ffffffff 00000002 2f61 00000009 "
             "00000002 00 ffffffff 00000002 2f61 ffffffff "
             "00000005 00 ffffffff 00000002 2f61 00000001 78 ffffffff " + END,
    "ttl": "00 00000015 00 ffffffff 00000002 2f62 00000000 " + WORLD +
           " 00000005 0000000000000064 " + END,
    "read": "01 00000004 00 ffffffff 00000002 2f61 01 00000008 00 ffffffff 00000002 2f61 01 " + END,
    "write_as_read": "01 " + CREATE + END,
    "empty": "00 " + END,
}


def framed(*bodies):
    """Frames in hex, one for each body."""
    return "".join("%08x%s" % (len(bytes.fromhex(body)), body) for body in bodies)


A, A_B, A_C, IN_LIST = "00000002 2f61 ", "00000004 2f612f62 ", "00000004 2f612f63 ", " 00 ffffffff "
NEW = "00000000 " + WORLD + " 00000000 "
FILL = ("00000002 000001f6" + A + NEW, "00000004 000001f6" + A_B + NEW, "00000005 000001f6" + A_C + NEW)
KEEPER = {
    "filtered_list": framed(*FILL, "00000006 000001f4" + A + "01 01"),
    "multi_read": framed(*FILL, "00000006 00000003" + A + "00",
                         "00000008 000001f6 00000004 2f612f64 00000000" + WORLD + "00000001",
                         "0000000a 00000016 00000003" + IN_LIST + A + "00 000001f4" + IN_LIST + A + "00 02 "
                         "0000000c" + IN_LIST + A_B + "00" + END),
    "check_not_exists": framed(*FILL, "00000006 000001f5" + A + "ffffffff", "00000008 000001f5" + A + "00000001"),
    "check_stat": framed(*FILL, "00000007 000001f8" + A + "ff" * 72,
                         "00000008 0000000e 000001f8" + IN_LIST + A + "ff" * 60 + "00000002" + "ff" * 8 + END),
    "detailed_list": framed(*FILL, "00000006 000001fa" + A + "01 00 01 01", "00000008 000001fa" + A_B + "00 01 00 01",
                            "0000000a 00000016 000001fa" + IN_LIST + A + "00 01 01 00 000001fa" + IN_LIST + A + "00 00 00 00" + END),
    "remove_recursive": framed(*FILL, "00000007 000001f7" + A + "00000002", "00000008 000001f7" + A + "00000003"),
    "multi": framed(*FILL, "00000006 0000000e 000001f7" + IN_LIST + A + "00000009 000001f5" + IN_LIST + A +
                    "ffffffff 000001f6" + IN_LIST + A + NEW + END),
}
LONG_XIDS = {
    "session": "0000002d 0000000b 00 0000000000000000 00007530 0000000000000000 00000010" + "00" * 16 + "01" +
               framed("0000000000000001 00000003" + A + "00", "fffffffffffffffe 0000000b",
                      "0000000080000000 00000003" + A + "00", "7fffffffffffffff fffffff5", "00" * 7 + "02"),
}
HEADER = "0100003374630000 00000001 0000000000000002 000001a202e733bd "
DIGEST = " 00000002 00000000b6480ef6"
TXN = {
    "create": HEADER + "00000001 00000002 2f61 00000005 68656c6c6f " + WORLD + " 00 00000001" + DIGEST,
    "create_v0": HEADER + "00000001 00000002 2f61 00000005 68656c6c6f " + WORLD + " 00",
    "create_ttl": HEADER + "00000015 00000002 2f61 ffffffff " + WORLD +
                  " 00000001 0000000000000064" + DIGEST,
    "create_session": HEADER + "fffffff6 0036ee80" + DIGEST,
    "close_session": HEADER + "fffffff5 00000001 00000002 2f61" + DIGEST,
    "close_session_digest_only": HEADER + "fffffff5" + DIGEST,
    "delete": HEADER + "00000002 00000002 2f61" + DIGEST,
    "set_data": HEADER + "00000005 00000002 2f61 00000003 627965 00000001" + DIGEST,
    "set_acl": HEADER + "00000007 00000002 2f61 " + WORLD + " 00000001" + DIGEST,
    "error": HEADER + "ffffffff ffffff91",
    "multi": HEADER + "0000000e " + RECORDS["multi_txn"] + DIGEST,
}
PROPERTIES = {
    "standalone": "# sample\ntickTime=2000\ndataDir=/var/lib/zookeeper\nclientPort=2181\n",
    "ensemble": "initLimit = 10\nsyncLimit:5\nserver.1=a:2888:3888\nserver.2=b:2888:3888;2181\n",
    "escapes": "dataDir=C:\\\\zk\\\\data\nkey\\ one=\\u0041\\t\\\n  continued\n!comment\nempty\n",
    "windows": "dataDir=C:\\zk\\data\r\nclientPort=2181\r\n",
    "bad_escape": "a=\\u00zz\n",
}

ZOO_CFG = {
    "ensemble": "tickTime=2000\ninitLimit=10\nsyncLimit=5\ndataDir=/d\nclientPort=2181\n"
                "server.1=a:2888:3888\nserver.2=b:2888:3888:observer;2181\n"
                "server.3=[::1]:2888:3888|c:2889:3889\n",
    "hierarchy": "dataDir=/d\nclientPort=2181\ninitLimit=1\nsyncLimit=1\nserver.1=a:1:2\n"
                 "server.2=b:1:2\nserver.3=c:1:2\ngroup.1=1:2:3\nweight.1=2\nweight.2=1\n"
                 "weight.3=0\n",
    "limits": "dataDir=/d\nclientPort=2181\nmaxClientCnxns=0\nautopurge.snapRetainCount=3\n"
              "4lw.commands.whitelist=*\nadmin.enableServer=false\nsnapCount=100\n"
              "minSessionTimeout=1\nmaxSessionTimeout=2\nstandaloneEnabled=false\n",
    "wrong": "dataDir=/d\nclientPort=99999\nserver.x=a\n",
}
# The first byte selects: packets, the stream after a SNAP, the initial message of the election
# port.
ZNODE = " ffffffffffffffff" + " 0000000000000001" * 4 + " 00000000" * 3 + " 0000000000000000" * 2
LINKS = {
    "packets": "00 0000000b 0000000000000000 00000014 0000000000000001 00010000 0000000000000000 "
               "ffffffff 00000012 0000000000000000 00000004 00000000 ffffffff 00000003 "
               "0000000100000000 ffffffff ffffffff",
    "request": "00 00000001 ffffffffffffffff 00000010 0100001157570000 00000003 fffffff5 00000001 "
               "00000002 6970 00000009 3132372e302e302e31",
    "stream": "01 00000001 0100001157570000 00001f40 00000001 0000000000000001 " + WORLD +
              " 00000000 00000002 6869" + ZNODE + " 00000002 2f61 ffffffff" + ZNODE +
              " 00000001 2f 0000000a 42656e57617348657265 0000000a",
    "hello_1": "02 ffffffffffff0000 0000000000000002 0000000f 3132372e302e302e313a3232383332 00000002",
    "hello_2": "02 ffffffffffff0001 0000000000000001 0000000f 5b3a3a315d3a317c613a327c623a78",
    "hello_old": "02 0000000000000003",
}
# target, seed, choice byte, golden archive, member, bytes kept
GOLDEN = (
    ("txnlog", "small", b"", "java-3.9/small", "data/version-2/log.1", 700),
    ("txnlog", "header_only", b"", "java-3.9/small", "data/version-2/log.1", 16),
    ("txnlog", "all_types", b"", "java-3.9/standalone", "data/version-2/log.1", 4000),
    ("snapshot", "plain", b"\0", "java-3.9/small", "data/version-2/snapshot.5", 4000),
    ("snapshot", "plain_3_8", b"\0", "java-3.8/small", "data/version-2/snapshot.5", 4000),
    ("snapshot", "gzip", b"\1", "java-3.9/standalone-gz", "data/version-2/snapshot.0.gz", 4000),
    ("snapshot", "snappy", b"\2", "java-3.8/standalone-snappy",
     "data/version-2/snapshot.0.snappy", 4000),
)


# First the kind of reply (zk_reply_kind_t), then the number of requested operations.
ANSWERS = {
    "stat": "01 00" + STAT,
    "data": "02 00 00000003 616263" + STAT,
    "strings": "03 00 00000002 00000001 61 00000002 6263",
    "strings_stat": "04 00 00000001 00000001 61" + STAT,
    "page": "0e 00 00000002 00000001 61 00000001 62" + STAT + " 00000001",
    "page_of_all": "0e 00 00000002 00000001 62 00000001 61" + STAT,
    "ephemerals": "05 00 00000001 00000007 2f726f6f742f65",
    "path": "06 00 00000007 2f726f6f742f61",
    "path_stat": "08 00 00000007 2f726f6f742f61" + STAT,
    "acl": "09 00 00000001" + WORLD[9:] + STAT,
    "multi": "0a 03 00000001 00 00000000 00000007 2f726f6f742f61 00000005 00 00000000" + STAT +
             "00000002 00 00000000" + END,
    "multi_failed": "0a 02 ffffffff 00 00000000 00000000 ffffffff 00 ffffff9b ffffff9b" + END,
    "reads": "0b 03 00000004 00 00000000 00000001 78" + STAT +
             "00000008 00 00000000 00000001 00000001 63 ffffffff 00 ffffff9b ffffff9b" + END,
    "number": "0c 00 00000005",
    "infos": "0d 00 00000001 00000002 6970 00000009 3132372e302e302e31",
}


# Scripts of fuzz_zab: the role, then operations; 09 is a packet: type, zxid (epoch * 32 + counter), data.
ZAB = {
    "lead_extensions": "0a 08 090321ff 0010 09780010" + "00" * 16 + "096f21ff 00ff",
    "follow_extensions": "09 090d20ff 090a20ff 090cffff 09780018" + "00" * 24 + "096e20ff 09702008 0000000000000003",
    "follow_without_timeout": "19 090d20ff 090a20ff 090cffff 09780018" + "00" * 20 + "01000000 0000",
    "follow_silent_leader": "09 090d20ff 090a20ff 090cffff 09780018" + "00" * 20 + "03000000" + "0005" * 6 + "0700 0005",
    "follow_diff": "01 090d20ff 0902210831323334353637 38 090421ff 090a20ff 090cffff"
                   "09022208 3132333435363738 090522ff 090422ff 0020",
    "follow_snap": "01 090f20ff 090a20ff 090cffff 090221083132333435363738 090421ff",
    "follow_snap_fails": "01 06 090f20ff 0040 00ff",
    "follow_trunc": "01 090d20ff 090221083132333435363738 090421ff 090a20ff 090cffff 10 04 0711 02"
                    "1712 02 00 0a 090e21ff 090a40ff",
    "follow_slow_disk": "01 090d20ff 05 090221083132333435363738 090421ff 090a20ff 05 090cffff",
    "lead": "02 08 08 090321ff 090322ff 13 190b0014 0000000000000002 00010000 0000000000000000"
            "1912000400000000 190320ff 08 190323ff 00ff",
    "lead_gone": "02 08 04 00ff 00ff 00ff",
    "look": "00 0703 03 1703 03 0030 0721 02",
    "no_vote": "04 0711 02 1721 02 0010 090d20ff",
}


PATTERN = {
    "rule": "RULE:[2:$1@$0](.+@B.ORG)s/(.+)@.+/$1/g DEFAULT\nbob/host@B.ORG",
    "default_rule": "DEFAULT\nbob/host@A.ORG",
    "realm": "(.+)@EXAMPLE\\.(?:COM|ORG)$\nbob@EXAMPLE.COM",
    "classes": "(?i)[a-z&&[^x]]+?\\p{Digit}{1,3}\\b\nHost12 x",
    "groups": "(?<name>a|bc)*+(?<=c)(?!d)(?>e)\\1\\Q.\\E\nabcebc.",
}

SUBTREE_RULES = {
    "nested": "/a\n/ none\n/a/b cdrwa ip:10.0.0.0/8 # owner\r\ntry /a/c r x509:CN=a b,O=c\n/a/b/n0000000001 r digest:u:aGFzaA==\n",
    "quota": "/zookeeper/quota/a/zookeeper_limits\n/a a world:anyone\n/a/b rw sasl:*\n",
}

TEXTS = {
    "cookie": "a=b; key=" + "0f" * 16 + "; c",
    "digest_header": "digest bob:secret",
    "sasl_header": "sasl bob:secret",
    "changes": "0x1@0x2,0x3@0x100000004",
    "port_notice": "\0" * 39 + "\2\0\0\0\x0eserver.1=h:1:2" + "\0" * 5 + "PORT\1\2\3\4",
    "acl": "world:anyone:r\r\nx509:CN=a,O=b:cdrwa\n",
    "ip": "::ffff:127.0.0.1/120",
    "subject": 'CN="a, b"+OU=c\\2C,1.2.3=#0401ff',
    "writers": "0x1\t0x2\t::1\tdigest:bob\n",
    "ports": "Mode: leader\nClient ports: 1=2181/0 2=2182/2282\n",
    "page": "\0\0\0\2\0\0\0\1b\0\0\0\1c" + "\0" * 72,
    "servers": "server.1=a:2888:3888|[::1]:2888:3888:participant;0.0.0.0:2181\ngroup.1=1\nweight.1=2\nversion=10",
    "hosts": "a:2181,[::1]:2182/chroot",
    "quota": "count=5,bytes=-1=;byteHardLimit=9;countHardLimit=-1",
    "lock": "_c_1-lock-0000000007",
    "time": "2023-11-14T10:20:30.123+01:00",
    "span": "1h30m ago",
    "rate": "500/s 2MB/s ip:10.0.0.0/8",
    "srvr": "Zookeeper version: 3.9.6-1, built on 2023\nConnections: 1\nZxid: 0x100000002\nMode: leader\n",
}

JAAS = {
    "digest": 'Server {\n  org.apache.zookeeper.server.auth.DigestLoginModule required\n'
              '  user_bob="b\\"\\101" user_super=s;\n};\n',
    "kerberos": "/* c */ 'Server' { com.sun.security.auth.module.Krb5LoginModule REQUIRED // c\r\n"
                'useKeyTab=true keyTab="${home}/k" principal="zookeeper/h@R"; };',
    "oddities": "Client { M optional k=a/b\n \"l\"=\"x\n; }; \u00e9 { N required -5 ${{x}}",
}

# The first byte is the size of the pieces in which the rest arrives, less one.
HTTP = {
    "requests": "\x09GET /commands/%72uok?k=a+b&k=%2F HTTP/1.1\r\nHost: localhost:8080\r\n"
                "Origin: http://localhost:8080\r\n\r\nHEAD / HTTP/1.0\r\n\r\n",
    "length": "\x00POST /commands/restore HTTP/1.1\r\nHost: [::1]\r\nContent-Length: 3\r\n\r\nabc",
    "chunks": "\x30POST http://zk1/a HTTP/1.1\r\nhost: zk1\r\nTransfer-Encoding: chunked\r\n\r\n"
              "2\r\nab\r\n1;x=y\r\nc\r\n0\r\n\r\n",
    "oddities": "\x05GET /%ff?%=%00 HTTP/1.1\r\nA:\r\n\tb\r\nUpgrade: h2c\r\nConnection: Upgrade\r\n\r\n",
}

SASL_TOKENS = {
    "java": 'charset=utf-8,username="bob",realm="zk-sasl-md5",nonce="@",nc=00000001,cnonce="c",'
            'digest-uri="zookeeper/zk-sasl-md5",maxbuf=65536,response=cfccfe572dc5a5a1cd2a5a1f5b5a5a5a,qop=auth,'
            'authzid="bob"',
    "kazoo": 'qop=auth,realm="zk-sasl-md5",username="eve",nonce="@",cnonce="\\c",nc=00000001,'
             'digest-uri="zookeeper/zk-sasl-md5",response=00000000000000000000000000000000',
    "blanks": ' ,, username = bob , realm="open',
}


# Logins between servers: magic, status, token.  The first byte is 00 for those who log in, 01 for answers to ours.
MAGIC = struct.pack(">Q", 0x5F2435013501EDCC)


def login_packets(direction, *packets):
    """PACKETS are pairs of a status and a token, which may be None."""
    out = bytes([direction])
    for status, token in packets:
        out += MAGIC + struct.pack(">ii", status, -1 if token is None else len(token)) + (token or b"")
    return out


PEER_LOGIN = {
    "logs_in": login_packets(0, (0, b""), (0, SASL_TOKENS["java"].replace("zk-sasl-md5", "zk-quorum-sasl-md5").encode())),
    "wants_no_login": login_packets(0, (0, None), (1, None)),
    "other_packet": b"\0" + bytes(40),
    "challenges": login_packets(1, (0, b'realm="zk-quorum-sasl-md5",nonce="n",charset=utf-8,algorithm=md5-sess'),
                                (1, b"rspauth=00000000000000000000000000000000")),
    "refuses": login_packets(1, (-1, None)),
    "ends_early": login_packets(1, (1, None)),
}


def golden(archive, member):
    """The bytes of one file in an archive of tests/golden, whatever its folder."""
    path = os.path.join(HERE, "../golden", archive + ".tar.gz")
    with tarfile.open(path) as packed:
        for name in packed.getnames():
            if name == member or name.endswith("/" + member):
                return packed.extractfile(name).read()
    raise FileNotFoundError("%s in %s" % (member, path))


def write_certificates():
    """Certificates in DER, and JKS files without the sum at their end."""
    folder = os.path.join(HERE, "../golden/tls")
    for name in ("key", "trust"):
        with open(os.path.join(folder, name + ".jks"), "rb") as file:
            write("certificates", name + "_jks", b"\1" + file.read()[:-20])
    with open(os.path.join(folder, "cert.pem"), encoding="ascii") as file:
        lines = file.read().split("-----")[2]
    write("certificates", "pem", f"\2-----BEGIN CERTIFICATE-----{lines}-----END CERTIFICATE-----".encode())
    write("certificates", "names", b"\0" + base64.b64decode(lines))
    write("certificates", "negative_count", b"\1" + struct.pack(">Iii", 0xFEEDFEED, 2, -(1 << 31)))


def sample(record):
    """A record in hex in which each number is 1 and each vector has four items."""
    with open(os.path.join(HERE, "../../src/wire/records.def"), encoding="utf-8") as table:
        fields = re.findall(r"ZK_F_(\w+)\(%s, (\w+)(?:, (\w+))?\)" % record, table.read())
    numbers = {"BOOL": "01", "INT": "%08x" % 1, "LONG": "%016x" % 1}
    strings = {"name": TEXTS["lock"], "srvr": "Mode: leader\nZxid: 0x1\n", "servers": TEXTS["servers"]}
    text = ""
    for kind, name, item in fields:
        if kind == "VECTOR":
            text += "00000004" + sample(item) * 4
        elif kind == "RECORD":
            text += sample(item)
        else:
            text += numbers.get(kind) or framed(strings.get(name, "/a").encode().hex())
    return text


def write_surveys():
    """Each survey as a client's request, as a packet between servers, and as the responses of members."""
    requests = []
    for kind, name in {1: "sessions", 2: "kick", 3: "du", 4: "locks", 5: "top", 6: "writers", 8: "health"}.items():
        answers = {"kick": ["sessions", "kick", "sessions"], "locks": ["locks", "sessions"], "health": [name] * 2}
        frames = "".join(framed(sample(each + "_answer")) * 2 for each in answers.get(name, [name]))
        write("surveys", name, bytes([kind]) + bytes.fromhex(frames))
        requests.append("%08x 00" % kind + framed(sample(name + "_question")))
    write("keeper", "surveys", bytes.fromhex(framed(*FILL, *("00000006 00001b5d" + each for each in requests))))
    packets = "".join("05" + framed(sample("survey_origin") + each + "00000000") for each in requests)
    write_forwarded("surveys", packets + "06" + framed(RECORDS["survey_piece"]))


def write_forwarded(name, packets):
    """The same packets for a follower and for a leader."""
    for number, role in enumerate(("follower", "leader")):
        write("forwarded", f"{role}_{name}", bytes([number]) + bytes.fromhex(packets))


def write_exchanges():
    """A session on another server, and each token of both SASL mechanisms."""
    session, timeout = "0100000000000001", "00002710"
    packets = [(0, session + "00000000 fffffff6" + timeout), (0, session + "00000001 00000001" + A + NEW),
               (1, session + timeout), (2, session + timeout), (7, "01"), (4, sample("maintenance_message")), (3, "")]
    write_forwarded("session", "".join("%02x" % kind + framed(data) for kind, data in packets))
    for number, name in enumerate(("digest", "scram")):
        for token in range(4):
            write("sasl_exchange", f"{name}_{token}", bytes([number, token, 255]))
    write("sasl_exchange", "digest_challenge", b'\0\1\0realm="zk-sasl-md5",nonce="n",charset=utf-8,algorithm=md5-sess')
    write("sasl_exchange", "scram_names", b"\1\0\0n,a=b=2Cb,n=b=3Db,r=nonce")
    write("sasl_exchange", "scram_challenge", b"\1\1\x30,s=c2FsdA==,i=4096")


def write(target, name, data):
    """Writes one seed."""
    folder = os.path.join(HERE, "corpus", target)
    os.makedirs(folder, exist_ok=True)
    with open(os.path.join(folder, name), "wb") as seed:
        seed.write(data)


def main():
    """Writes all seeds."""
    order = kinds()
    for name, text in RECORDS.items():
        write("records", name, bytes([order.index(name)]) + bytes.fromhex(text))
    for target, seeds in (("frame", FRAMES), ("multi", MULTI), ("txn", TXN),
                          ("keeper", KEEPER), ("long_xids", LONG_XIDS),
                          ("answers", ANSWERS), ("links", LINKS), ("zab", ZAB)):
        for name, text in seeds.items():
            write(target, name, bytes.fromhex(text))
    for name, text in PROPERTIES.items():
        write("properties", name, text.encode("latin-1"))
    for name, text in list(PROPERTIES.items()) + list(ZOO_CFG.items()):
        write("zoo_cfg", name, text.encode("latin-1"))
    for target, seeds in (("jaas", JAAS), ("sasl_tokens", SASL_TOKENS), ("http", HTTP),
                          ("pattern", PATTERN), ("texts", TEXTS), ("subtree_rules", SUBTREE_RULES)):
        for name, text in seeds.items():
            write(target, name, text.encode())
    for name, data in PEER_LOGIN.items():
        write("peer_login", name, data)
    for target, name, choice, archive, member, size in GOLDEN:
        write(target, name, choice + golden(archive, member)[:size])
    write_certificates()
    write("certificates", "crl_url", b"\3file://localhost/C:/a.crl")
    write_surveys()
    write_exchanges()


if __name__ == "__main__":
    main()

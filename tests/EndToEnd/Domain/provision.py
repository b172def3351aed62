"""Creates the domain CORP.EXAMPLE. One process runs all commands of samba-tool, because each start takes a second."""

import sys

from samba.auth import system_session
from samba.ndr import ndr_unpack
from samba.dcerpc.security import dom_sid
from samba.netcmd.main import cmd_sambatool
from samba.param import LoadParm
from samba.samdb import SamDB

PASSWORD = "Only-for-tests-1"
USERS = "CN=Users,DC=corp,DC=example"
SERVICES = [f"HTTP/kv{number}.corp.example" for number in (1, 2, 3)]

# Windows allows an account about 1,000 groups.
MANY_GROUPS = 1000


def run(*arguments: str) -> None:
    if cmd_sambatool()._run("samba-tool", *arguments):
        sys.exit(f"samba-tool {' '.join(arguments)} failed")


def add_groups(database: SamDB, member: str) -> None:
    database.transaction_start()
    for number in range(MANY_GROUPS):
        database.add({"dn": f"CN=Team-{number},{USERS}", "objectClass": "group", "member": f"CN={member},{USERS}"})
    database.transaction_commit()


def main(folder: str) -> None:
    run("domain", "provision", "--realm=CORP.EXAMPLE", "--domain=CORP", "--host-name=dc", f"--adminpass={PASSWORD}",
        "--option=vfs objects=dfs_samba4 acl_xattr xattr_tdb", "--option=server services=rpc ldap cldap kdc dns winbindd")
    for user in ("anna", "bob", "busy", "svc-kv"):
        run("user", "create", user, PASSWORD)
    run("computer", "create", "WEB1")
    run("user", "setpassword", "WEB1$", f"--newpassword={PASSWORD}")
    run("group", "add", "Kv-Admins")
    run("group", "add", "Operators")
    run("group", "add", "Web-Servers", "--group-scope=Domain")
    run("group", "addmembers", "Kv-Admins", "Operators")
    run("group", "addmembers", "Operators", "anna,busy")
    run("group", "addmembers", "Web-Servers", "WEB1$")
    # SSSD needs this name, which a service that the tests do not run would add.
    run("spn", "add", "ldap/dc.corp.example", "DC$")
    for service in SERVICES:
        run("spn", "add", service, "svc-kv")

    settings = LoadParm()
    settings.load_default()
    database = SamDB(session_info=system_session(), lp=settings)
    add_groups(database, "busy")
    # Without this attribute, the tickets of a service use RC4.
    database.modify_ldif(f"dn: CN=svc-kv,{USERS}\nchangetype: modify\nreplace: msDS-SupportedEncryptionTypes\n"
                         "msDS-SupportedEncryptionTypes: 24\n")
    for group in ("Kv-Admins", "Web-Servers"):
        found = database.search(f"CN={group},{USERS}", attrs=["objectSid"])[0]["objectSid"][0]
        with open(f"{folder}/{group}.sid", "w") as file:
            file.write(str(ndr_unpack(dom_sid, found)))

    keytabs = [("anna", "anna"), ("bob", "bob"), ("busy", "busy"), ("web1", "WEB1$")]
    # The third name has no entry, as in a keytab from ktpass. All names of an account have the same key.
    for name, principal in keytabs + [("kv", service) for service in SERVICES[:2]]:
        run("domain", "exportkeytab", f"{folder}/{name}.keytab", f"--principal={principal}")


main(sys.argv[1])

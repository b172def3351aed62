# This runs at every import, so it only reads static properties. A method call would fail in Constrained Language Mode, and the
# first one in a process takes longer than the whole import.
Import-Module ([Kv.PowerShell.Startup.ModuleFiles]::Assembly) -Verbose:$false

# These commands are aliases of the program, because PowerShell changes the arguments of functions: it removes --, splits at commas,
# and rounds numbers.
if ([Kv.PowerShell.Startup.ModuleFiles]::SuppliesKvctl) { $alias:kvctl = [Kv.PowerShell.Startup.ModuleFiles]::Kvctl }
if ([Kv.PowerShell.Startup.ModuleFiles]::SuppliesEtcdctl) { $alias:etcdctl = [Kv.PowerShell.Startup.ModuleFiles]::Kvctl }

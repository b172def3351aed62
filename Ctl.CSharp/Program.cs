// Entry point of kvctl: runs one command against a cluster, like etcdctl.
using Kv.Ctl.CommandLine;
using Kv.Ctl.Output;

BrokenPipe.ExitWithReader();
return await Application.RunAsync(args);

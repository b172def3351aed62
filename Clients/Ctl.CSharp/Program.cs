// Entry point of kvctl: runs one command against a cluster, like etcdctl.
using Kv.Ctl.CommandLine;
using Kv.Ctl.Commands;
using Kv.Ctl.Output;
using Kv.Node.Platform;

using var signals = StopSignal.Prepare();
Terminal.Prepare();
BrokenPipe.ExitWithReader();
return await Application.RunAsync(args);

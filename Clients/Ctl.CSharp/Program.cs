// Entry point of kvctl: runs one command against a cluster, like etcdctl.
using Kv.Common.Platform;
using Kv.Ctl.CommandLine;
using Kv.Ctl.Commands;
using Kv.Ctl.Output;

using var signals = StopSignal.Prepare();
Terminal.Prepare();
BrokenPipe.ExitWithReader();
return await Application.RunAsync(args);

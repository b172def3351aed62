// Entry point of kvctl: runs one command against a cluster, like etcdctl.
using Kv.Ctl.CommandLine;
using Kv.Ctl.Output;
using Kv.Node.Platform;

Terminal.UseUnicode();
BrokenPipe.ExitWithReader();
return await Application.RunAsync(args);

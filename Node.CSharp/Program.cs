// Entry point of kvnode: runs a command, or reads the settings and runs a node until it is stopped. Startup errors are printed in
// one line.
using Kv.Common.Net;
using Kv.Common.Platform;
using Kv.Node.Hosting;
using Kv.Node.Hosting.Commands;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Protocol;

// .NET cannot verify certificates without a home directory, which a dynamic user of systemd may lack.
if (!OperatingSystem.IsWindows() && string.IsNullOrEmpty(Environment.GetEnvironmentVariable("HOME")))
{
    Environment.SetEnvironmentVariable("HOME", Environment.GetFolderPath(Environment.SpecialFolder.UserProfile) is { Length: > 0 } home ? home : "/");
}

Terminal.Prepare();
if (EnvironmentProxy.Find() is { } proxy)
{
    HttpClient.DefaultProxy = proxy;
}

try
{
    if (RuntimeSetup.IsNative && OperatingSystem.IsLinux())
    {
        RuntimeVariables.Apply();
        CrashTimer.Install();
    }

    if (OperatingSystem.IsLinux())
    {
        CoreDumps.DisableUnlessRequested();
    }

    args = args switch
    {
        ["help", .. var command] => [.. command, "--help"],
        ["version"] => ["--version"],
        _ => args,
    };
    switch (args)
    {
        case [InitCommand.Name, .. var rest]:
            return await InitCommand.RunAsync(rest);
        case [SnapshotCommand.Name, .. var rest]:
            return await SnapshotCommand.RunAsync(rest);
        case [BackupCommand.Name, .. var rest]:
            return await BackupCommand.RunAsync(rest);
        case [CheckCommand.Name, .. var rest]:
            return await CheckCommand.RunAsync(rest);
        case [EditConfigCommand.Name, .. var rest]:
            return EditConfigCommand.Run(rest);
        case [CertificateCommand.Name, .. var rest]:
            return CertificateCommand.Run(rest);
        case [CheckCertificateCommand.Name, .. var rest]:
            return CheckCertificateCommand.Run(rest);
        case [ClusterKeyCommand.Name, .. var rest]:
            return ClusterKeyCommand.Run(rest);
        case [ReplayCommand.Name, .. var rest]:
            return ReplayCommand.Run(rest);
        case [SalvageCommand.Name, .. var rest]:
            return SalvageCommand.Run(rest);
        case [ResetPasswordCommand.Name, .. var rest]:
            return ResetPasswordCommand.Run(rest);
        case ["gateway" or "grpc-proxy", ..]:
            throw new OptionsException(
                $"kvnode has no {args[0]} command: clients accept several endpoints, and etcd's {args[0]} also works with kvnode: "
                + $"etcd {args[0]} start --endpoints=HOST:PORT,...");
        case [[not '-', ..] other, ..]:
            throw new OptionsException($"unknown command \"{other}\"; kvnode --help lists the commands, and settings start with --");
    }

    if (OperatingSystem.IsWindows() && WindowsService.IsThis)
    {
        return WindowsService.Run(args);
    }

    var loaded = OptionsLoader.Load(args);
    switch (loaded.Action)
    {
        case StartAction.ShowHelp:
            Console.Out.Write(HelpText.Render());
            return 0;
        case StartAction.ShowVersion:
            Console.Out.Write(ProductVersion.Describe());
            return 0;
        default:
            return await NodeHost.RunAsync(loaded);
    }
}
catch (Exception error)
{
    // Explaining the error needs memory, which may be exhausted.
    CrashTimer.Start();
    if (StartFailure.Explain(error) is not { } reason)
    {
        throw;
    }

    Console.Error.WriteLine(UrlText.WithoutCredentials($"kvnode: {reason}"));
    return 1;
}

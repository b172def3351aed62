using Kv.Common.Platform;
using Kv.Node.Diagnostics;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Storage;

namespace Kv.Node.Hosting;

/// <summary>Adapts the settings to a Windows service, which starts in System32 and has no standard error.</summary>
internal static class ServiceSettings
{
    /// <summary>Loads the settings, and makes the folder of the configuration file the working directory.</summary>
    /// <exception cref="OptionsException">A setting is invalid, or a log cannot be written.</exception>
    public static LoadedOptions Load(string[] arguments)
    {
        var system = Environment.CurrentDirectory;
        var file = CommandLine.Parse(arguments).Settings.LastOrDefault(setting => setting.Flag.Name is FlagTable.ConfigFile or FlagTable.CloudConfig);
        var log = file is { Text.Length: > 0 }
            ? Path.ChangeExtension(Path.GetFullPath(file.Text), ".log")
            : Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.CommonApplicationData), "kvnode", "kvnode.log");
        var home = Directory.CreateDirectory(Path.GetDirectoryName(log)!).FullName;
        Environment.CurrentDirectory = home;
        var loaded = OptionsLoader.Load(arguments);
        var options = loaded.Options;

        // A service that has kept its files in System32 must not start over without data.
        string[] paths =
        [
            DataDirectory.Snapshots(options), DataDirectory.Log(options), options.ClientTls.CertFile, options.PeerTls.CertFile,
            options.Audit.File, options.Backup.To,
        ];
        if (paths.FirstOrDefault(path => path.Length > 0 && !Path.Exists(path) && Path.Exists(Path.GetFullPath(path, system))) is { } found)
        {
            throw new OptionsException(
                $"{found} is in {system}, but relative paths refer to {home}; move all files there");
        }

        if (!options.LogOutputs.Any(NodeOptions.IsLogFile) && IsWritable(log))
        {
            options = options with { LogOutputs = [log], EnableLogRotation = true, LogRotation = new LogRotation(MaxSize: 100, MaxBackups: 5) };
        }

        LogOutputs.Check(options);
        return loaded with { Options = options };
    }

    /// <summary>A log that the settings do not ask for is no reason to fail, for example in a read-only folder.</summary>
    private static bool IsWritable(string log)
    {
        try
        {
            FileInUse.Retry(() => PrivateFiles.Open(log, FileMode.Append, FileAccess.Write, FileShare.ReadWrite)).Dispose();
            return true;
        }
        catch (Exception problem) when (PhysicalDisk.IsFailure(problem))
        {
            WindowsEventLog.Error($"kvnode runs without a log; set log-outputs to a file that it can write: {problem.Message}");
            return false;
        }
    }
}

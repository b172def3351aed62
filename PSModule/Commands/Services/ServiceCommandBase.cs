using System;
using System.Collections;
using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using System.Runtime.InteropServices;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;
using Shell = System.Management.Automation.PowerShell;

namespace Kv.PowerShell.Commands;

/// <summary>Base class of the cmdlets that manage kvnode as a systemd or Windows service. They run the same scripts as the
/// installation from an archive, so the result is the same.</summary>
public abstract class ServiceCommandBase : NodeProgramCommandBase
{
    private protected const string NameDefault = "kvnode";

    /// <summary>The name of the Windows service, which has its own folders and account. The systemd unit is always named kvnode.</summary>
    [Parameter]
    [NotEmpty]
    public string Name { get; set; } = NameDefault;

    /// <summary>Installs the files under this folder, for a package or an image, without changing the running system. Only for
    /// systemd.</summary>
    [Parameter]
    [NotEmpty]
    public string? Root { get; set; }

    private protected string ServiceName => NodeProcess.IsWindows ? Name : NameDefault + ".service";

    private string? ResolvedRoot => Root is null ? null : FullPath(Root);

    /// <summary>Runs the installation script for this operating system.</summary>
    /// <param name="options">The parameters of the PowerShell script; a switch has the value null.</param>
    /// <returns>The service, if it was installed.</returns>
    /// <exception cref="KvNodeException">The script failed, or the system has neither systemd nor Windows services.</exception>
    private protected KvService? RunScript(IEnumerable<KeyValuePair<string, string?>> options)
    {
        if (NodeProcess.IsWindows)
        {
            if (Root is not null)
            {
                throw Failure("-Root is only supported for systemd, not for Windows services.", ErrorCategory.InvalidArgument, null);
            }

            return RunOnWindows(ServiceFiles.PathOf(ServiceFiles.WindowsInstaller), options);
        }

        if (!RuntimeInformation.IsOSPlatform(OSPlatform.Linux))
        {
            throw Failure("This system has neither systemd nor Windows services.", ErrorCategory.NotImplemented, null);
        }

        var words = options.Concat(ResolvedRoot is { } root ? [new("Root", root)] : []).SelectMany(static o =>
            new[] { Flag(o.Key), o.Value }.OfType<string>());
        string[] arguments = [ServiceFiles.PathOf(ServiceFiles.LinuxInstaller), .. words];
        var bash = ProgramPath.Find("bash") ?? throw Failure("The installer needs bash, which is not in the PATH.", ErrorCategory.ObjectNotFound, null);
        WriteVerbose(Wait(NodeTool.RunAsync(bash, arguments, KvErrorId.ServiceFailed, Stop)).Text.Trim());
        return new KvService(ServiceName, ResolvedRoot + "/usr/local/bin/kvnode", ResolvedRoot + "/etc/kvnode/kvnode.yaml");
    }

    private static string Flag(string parameter) => parameter switch
    {
        "NoStart" => "--no-start",
        "ClusterKeyFile" => "--cluster-key-file",
        "HostName" => "--host",
        _ => "--" + parameter.ToLowerInvariant(),
    };

    private KvService? RunOnWindows(string script, IEnumerable<KeyValuePair<string, string?>> options)
    {
        using var shell = Shell.Create(RunspaceMode.CurrentRunspace);
        shell.AddCommand(script).AddParameter("Name", Name).AddParameter("PassThru").AddParameter("Confirm", false);
        foreach (var option in options)
        {
            _ = option.Value is null ? shell.AddParameter(option.Key) : shell.AddParameter(option.Key, option.Value);
        }

        try
        {
            foreach (var line in shell.Invoke())
            {
                if (line.BaseObject is Hashtable paths)
                {
                    return new KvService(Name, $"{paths["Program"]}", $"{paths["Configuration"]}");
                }

                WriteVerbose(line.ToString());
            }

            return null;
        }
        catch (RuntimeException exception)
        {
            throw Failure(exception.Message, ErrorCategory.InvalidOperation, exception);
        }
    }

    private static KvNodeException Failure(string message, ErrorCategory category, Exception? inner) =>
        new(KvErrorId.ServiceFailed, category, message, inner);
}

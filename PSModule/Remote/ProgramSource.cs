// Selects the programs on this computer for a machine.

using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;

namespace Kv.PowerShell.Remote;

/// <param name="packages">In the order of preference. The version is unknown for programs that the user has selected.</param>
internal sealed class ProgramSource(List<(ProgramPackage Package, Version? Version)> packages)
{
    private readonly Dictionary<string, ProgramPackage?> _withRuntime = [];

    public static ProgramSource Of(IEnumerable<string> programs) => new([.. programs.Select(static program => (new ProgramPackage(program), (Version?)null))]);

    /// <summary>Prefers the newest, because the PATH may have an older release than the module.</summary>
    public static async Task<ProgramSource> FindAsync(CancellationToken stop)
    {
        var found = await Task.WhenAll(NodeProgram.ForOtherMachines().Select(async program =>
            (Package: new ProgramPackage(program), Version: ProgramPackage.VersionIn(await DescribeAsync(program, stop).ConfigureAwait(false))))).ConfigureAwait(false);
        return new([.. found.OrderByDescending(static one => one.Version)]);
    }

    public ProgramOffer OfferFor(MachineFacts machine)
    {
        var package = For(machine);
        var problem = package switch
        {
            { System: { } system } when system != machine.System =>
                $"the programs in {package.Folder} are for {system}. Add programs for {machine.System} to "
                + "-NodePath.",
            { Runtime: { } major } when !machine.HasRuntime(major) =>
                $"the ASP.NET Core Runtime {major} is missing, and this computer has none for "
                + $"{machine.System}. Install it for all users with dotnet in the PATH, or select "
                + "self-contained programs with -NodePath.",
            _ => null,
        };
        return new(package.Id, Select(machine).Version, package.IsOn(machine), package.Size, problem);
    }

    /// <summary>Returns the first package for the machine's system, or else one that the checks will refuse.</summary>
    public ProgramPackage For(MachineFacts machine)
    {
        var package = Select(machine).Package;
        if (package.Runtime is not { } major || machine.HasRuntime(major))
        {
            return package;
        }

        return (_withRuntime.TryGetValue(machine.System, out var known) ? known : _withRuntime[machine.System] = package.WithRuntime(machine.System)) ?? package;
    }

    private (ProgramPackage Package, Version? Version) Select(MachineFacts machine) =>
        packages[Math.Max(0, packages.FindIndex(one => one.Package.System is null || one.Package.System == machine.System))];

    private static async Task<string?> DescribeAsync(string program, CancellationToken stop)
    {
        try
        {
            return Path.Combine(NodeProgram.FolderOf(program), "kvnode.dll") is var library && File.Exists(library)
                ? FileVersionInfo.GetVersionInfo(library).FileVersion
                : (await NodeTool.RunAsync(program, ["--version"], KvErrorId.NodeProgramNotFound, stop).ConfigureAwait(false)).Text;
        }
        catch (KvException)
        {
            // The variable KVNODE may name a program for another system.
            return null;
        }
    }
}

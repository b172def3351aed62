using System.Collections;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Local;
using Kv.PowerShell.Remote;

namespace Kv.PowerShell.Commands;

/// <summary>Adds the parameters for programs and settings.</summary>
public abstract class RolloutCommandBase : MachineCommandBase
{
    private ProgramSource? _programs;

    /// <summary>The kvnode program on this computer, in a folder with its other files. For machines with different systems, specify
    /// one for each system. By default, the newer of the program that Start-KvNode uses and the one in the module's
    /// package.</summary>
    [Parameter]
    [NotEmpty]
    public string[]? NodePath { get; set; }

    /// <summary>Flags of kvnode with their values, such as @{ 'quota-backend-bytes' = 4GB }. The value $null removes a setting.
    /// Addresses, certificate files and the data directory cannot be set.</summary>
    [Parameter]
    [NotUnset]
    public IDictionary? Setting { get; set; }

    private protected override void BeginCommand()
    {
        base.BeginCommand();
        Try(Name, () => SettingChanges.Read(Setting));
    }

    /// <summary>Finds the programs at the first use, because some commands need none.</summary>
    private protected ProgramSource Programs() => _programs ??= NodePath is null
        ? Wait(ProgramSource.FindAsync(Stop))
        : ProgramSource.Of(NodePath.Select(path => NodeProgram.FindFile(FullPath(path))));

    private protected ProgramOffer OfferFor(MachineFacts machine) => Programs().OfferFor(machine);

    private protected override void Stage(Fleet fleet, Installation[] installations) =>
        new Staging(fleet, Programs).Stage(installations);
}

using System;
using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using System.Threading.Tasks;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;
using Kv.PowerShell.Remote;

namespace Kv.PowerShell.Commands;

/// <summary>Reads the logs of all members, ordered by time.</summary>
[Cmdlet(VerbsCommon.Get, "KvLog")]
[OutputType(typeof(KvLogEntry))]
public sealed class GetKvLogCommand : MachineCommandBase
{
    private const int TailMax = 100_000;

    /// <summary>The number of last lines to read from each machine, at most 100,000. The default is 100, or the maximum with -Since.</summary>
    [Parameter]
    [Within(1, TailMax)]
    public int Tail { get; set; }

    /// <summary>Leaves out earlier entries.</summary>
    [Parameter]
    [TimeTransformation(AllowsNull = true)]
    public DateTime? Since { get; set; }

    private protected override bool IsReadOnly => true;

    private protected override object? Run(Fleet fleet, Inspection inspection)
    {
        fleet.Console.Begin("Reading the logs");
        var entries = new List<KvLogEntry>();
        foreach (var reading in fleet.Machines.ConvertAll(ReadAsync))
        {
            TryPart(Name, () => entries.AddRange(fleet.Console.Await(reading)));
        }

        return entries.Where(entry => !(entry.Time.ToUniversalTime() < Since?.ToUniversalTime()))
            .OrderBy(entry => entry.Time.ToUniversalTime()).ToList();
    }

    private async Task<IEnumerable<KvLogEntry>> ReadAsync(Machine machine)
    {
        if (machine.Facts.Settings?.Cluster is { } other
            && !other.Equals(Name, StringComparison.OrdinalIgnoreCase))
        {
            var message = $"{machine}: it belongs to the cluster '{other}', not '{Name}'. Correct the name.";
            throw new KvNodeException(KvErrorId.MachineUnfit, ErrorCategory.InvalidArgument, message);
        }

        var lines = Tail > 0 ? Tail : Since is null ? 100 : TailMax;
        return LogText.Parse(machine.ToString(), await machine.ReadLogAsync(lines).ConfigureAwait(false));
    }
}

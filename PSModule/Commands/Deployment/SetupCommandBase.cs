using System;
using System.Collections;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Model;
using Kv.PowerShell.Remote;

namespace Kv.PowerShell.Commands;

/// <summary>Adds the parameters for new and reinstalled machines.</summary>
public abstract class SetupCommandBase : CertificateCommandBase
{
    /// <summary>The names or addresses at which members and clients reach new machines, if they differ from the computer names of
    /// the sessions: @{ a = '10.0.0.1' }. With host:port, the port is for peers, and the one below it for clients.</summary>
    [Parameter]
    [NotUnset]
    public IDictionary? HostName { get; set; }

    /// <summary>The full path of a new or empty folder for the data of new machines, such as one on a data disk. By default, that of the
    /// other members, or else /var/lib/kvnode/data or C:\ProgramData\kvnode\data.</summary>
    [Parameter]
    [NotEmpty]
    public string? DataDirectory { get; set; }

    private protected SetupRequest ReadSetup()
    {
        Require.FullPaths(DataDirectory);
        return new(OfferFor, SettingChanges.Read(Setting), DataDirectory)
        {
            Certificates = ReadCertificates(),
            NamedHosts = [.. HostName?.Keys.Cast<object>().Select(key => key.ToString()) ?? []],
        };
    }

    private protected override string[] Hosts(string[] computerNames)
    {
        var keys = HostName?.Keys.Cast<object>().Select(key => key.ToString()) ?? [];
        if (keys.Except(computerNames, StringComparer.OrdinalIgnoreCase).FirstOrDefault() is { } unknown)
        {
            throw Invalid(
                $"-HostName has an entry for '{unknown}', but the sessions are {computerNames.Names()}.");
        }

        return Array.ConvertAll(computerNames, name => HostName?[name]?.ToString() ?? name);
    }

    /// <summary>Executes a plan, and the final one if it is provisional.</summary>
    private protected KvCluster? Recover(Fleet fleet, Plan plan, Func<Plan> planAgain)
    {
        var rollout = Execute(fleet, plan);
        if (rollout is not null && plan.IsProvisional)
        {
            var final = planAgain();
            Require.That(!final.IsProvisional, $"{final.Target}: something else has started a member.");
            rollout = Execute(
                fleet,
                final with { Question = final.Question == plan.Question ? null : final.Question },
                isConfirmed: !final.Findings.Except(plan.Findings).Any());
            if (rollout is null)
            {
                fleet.Console.Warn(ProvisionalEffect);
            }
        }

        return rollout?.Cluster;
    }
}

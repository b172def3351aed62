using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;
using Kv.PowerShell.Remote;

namespace Kv.PowerShell.Commands;

/// <summary>Installs a cluster with TLS and authentication on other machines, or completes it. Never restarts a running member.</summary>
[Cmdlet(VerbsLifecycle.Install, "KvCluster", SupportsShouldProcess = true)]
[OutputType(typeof(KvCluster))]
public sealed class InstallKvClusterCommand : SetupCommandBase
{
    /// <summary>The cluster's user root with its password. This is not an account of the machines.</summary>
    [Parameter(Mandatory = true)]
    [CredentialTransformation]
    [AllowNull]
    [NotEmpty]
    public PSCredential Credential { get; set; } = PSCredential.Empty;

    /// <summary>The machines that should lead whenever one of them can, by the computer names of their
    /// sessions. By default, all new machines are equal.</summary>
    [Parameter]
    [NotUnset]
    [AllowEmptyCollection]
    public string[]? PreferredLeader { get; set; }

    /// <summary>Dead members that the new machines replace, by name or host. The command removes them from
    /// the cluster first.</summary>
    [Parameter]
    [NotEmpty]
    public string[]? Replace { get; set; }

    private protected override bool SkipsDeadSessions => Replace is not null;

    private protected override void BeginCommand()
    {
        base.BeginCommand();
        if (Credential.UserName != "root" || Credential.Password.Length == 0 || Credential.GetNetworkCredential().Password.Any(char.IsControl))
        {
            End(Invalid("-Credential must be the cluster's user root, with a password that has no control characters. Use Get-Credential root."), Name);
        }
    }

    private protected override object? Run(Fleet fleet, Inspection inspection)
    {
        var request = ReadSetup() with
        {
            Leaders = PreferredLeaders.Of(PreferredLeader),
            Replaced = Replace ?? [],
        };
        var facts = inspection.ForSetup(request, settles: false);
        var plan = InstallPlan.For(facts, request, Credential.GetNetworkCredential().Password);
        var ready = facts.Ready.FirstOrDefault(machine => machine.Members is not null);
        if (ready is not null)
        {
            CheckPassword(fleet, ready);
        }

        if (Execute(fleet, plan)?.Cluster is not { } cluster)
        {
            return null;
        }

        if (ready is null)
        {
            CheckPassword(fleet, facts.Machines[0]);
        }

        cluster.RootCredential = Credential;
        return cluster;
    }

    private void CheckPassword(Fleet fleet, MachineFacts machine)
    {
        try
        {
            Wait(fleet.AccessTo(machine).CheckLoginAsync(machine, Credential));
        }
        catch (KvAuthorizationException refusal)
        {
            var message =
                $"{machine}: cluster '{Name}' refused the password. Pass the current password of root.";
            throw new KvNodeException(refusal.ErrorId, refusal.Category, message, refusal);
        }
    }
}

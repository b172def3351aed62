using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Defragments members one after the other, the leader last, so that the cluster stays available.</summary>
[Cmdlet(VerbsCommon.Optimize, "KvStorage", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High,
    DefaultParameterSetName = "Name")]
[OutputType(typeof(KvMember))]
public sealed class OptimizeKvStorageCommand : MemberSelectionCommandBase
{
    /// <summary>A member rewrites all of its data.</summary>
    private static readonly TimeSpan MemberTimeout = TimeSpan.FromHours(1);

    private readonly List<(KvMember Member, KvConnection Connection)> _chosen = [];

    private protected override void Change(KvMember member) => _chosen.Add((member, Used));

    private protected override void EndCommand()
    {
        foreach (var cluster in _chosen.GroupBy(static one => one.Connection, static one => one.Member))
        {
            Use(cluster.Key);
            Defragment(cluster);
        }
    }

    private void Defragment(IEnumerable<KvMember> members)
    {
        KvMember[] known = [];
        ForEach([Used], _ => known = Send(MemberSurvey.AskAsync));
        var order = members.Distinct().OrderBy(m => known.Any(k => k.Id == m.Id && k.IsLeader)).ToList();
        using var progress = new ProgressBar(this, "Defragmenting members", order.Count);
        ForEach(order, member =>
        {
            if (!ShouldProcess($"{member} ({member.HexId})", "Defragment"))
            {
                return;
            }

            var request = new DefragmentRequest();
            Send(
                (client, call) => MemberSurvey.AtAsync(member, e => client.SendToAsync(e, request, call)),
                GivenTimeout ?? MemberTimeout);
            if (PassThru)
            {
                WriteObject(member);
            }

            progress.Add(1);
        });
    }
}

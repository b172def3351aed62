using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Management.Automation;
using System.Management.Automation.Runspaces;
using System.Net;
using System.Security;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;
using Kv.PowerShell.Remote;

namespace Kv.PowerShell.Commands;

/// <summary>Base class of the cmdlets that manage a cluster through sessions to its machines. It locks
/// the machines. A cmdlet inspects them, computes a plan, and executes it.</summary>
public abstract class MachineCommandBase : KvCommandBase, IConsole
{
    private protected const string ProvisionalEffect =
        "The services are installed and stopped, and no data was deleted.";

    private static readonly TimeSpan ProgressInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(30);

    private readonly List<PSSession> _sessions = [];
    private readonly HashSet<string> _shown = [];
    private ProgressBar? _progress;
    private string _status = string.Empty;

    /// <summary>What a refusal says about the changes so far.</summary>
    private string? _effect = "Nothing was changed.";

    /// <summary>The name of the cluster. The command refuses machines of other clusters.</summary>
    [Parameter(Mandatory = true, Position = 0)]
    [PlainName]
    [ArgumentCompleter(typeof(KvClusterCompleter))]
    [AllowNull, AllowEmptyString]
    [NotEmpty]
    public string Name { get; set; } = string.Empty;

    /// <summary>One session for each machine, from New-PSSession, as root, a user with sudo, or an administrator.</summary>
    [Parameter(Mandatory = true, Position = 1, ValueFromPipeline = true)]
    [AllowNull, AllowEmptyCollection]
    [NotEmpty]
    public new PSSession[] Session { get; set; } = [];

    /// <summary>The time limit in seconds for each step, such as waiting for a member. The default is 300.</summary>
    [Parameter]
    [DurationTransformation]
    [Within(1, Duration.WaitSecondsMax)]
    public int TimeoutSec { get; set; } = 300;

    /// <summary>The password of the sessions' user, if sudo asks for one.</summary>
    [Parameter]
    [SecretTransformation]
    [NotUnset]
    public SecureString? SudoPassword { get; set; }

    CancellationToken IConsole.Stop => Stop;

    /// <summary>True for a command that neither locks nor inspects machines, and continues without those that
    /// fail.</summary>
    private protected virtual bool IsReadOnly => false;

    /// <summary>True for a command that continues without sessions that are broken or hang.</summary>
    private protected virtual bool SkipsDeadSessions => false;

    void IConsole.Begin(string status)
    {
        WriteVerbose(status);
        _progress!.Show(_status = status);
    }

    void IConsole.Show(string status) => _progress!.Show(_status = status);

    void IConsole.Tell(string text)
    {
        if (_shown.Add(text))
        {
            Say(Printable.Text(text));
        }
    }

    void IConsole.Warn(string text)
    {
        if (_shown.Add(text))
        {
            WriteWarning(text);
        }
    }

    T IConsole.Await<T>(Task<T> task)
    {
        while (Task.WaitAny([task], ProgressInterval) < 0)
        {
            _progress!.Show(_status);
        }

        return Wait(task);
    }

    void IConsole.Pause(TimeSpan time) => Pause(time);

    void IConsole.CreateFile(string path, Action<string> write, bool mayReplace) =>
        WriteFile(path, mayReplace, write);

    private protected override void ProcessItem() => _sessions.AddRange(Session);

    private protected override void EndCommand()
    {
        try
        {
            if (_sessions.Count > 0 && RunOnMachines() is { } result)
            {
                WriteObject(result, true);
            }
        }
        catch (RefusalException refusal)
        {
            var message = $"{refusal.Message}\n{_effect}".TrimEnd();
            End(new KvNodeException(refusal.ErrorId, ErrorCategory.InvalidOperation, message), Name);
        }
        catch (KvException failure)
        {
            End(failure, Name);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            End(
                new KvNodeException(KvErrorId.FileFailed, ErrorCategory.OpenError, problem.Message, problem),
                Name);
        }
    }

    /// <summary>Does the work, and returns the output, if any.</summary>
    private protected abstract object? Run(Fleet fleet, Inspection inspection);

    /// <summary>Returns the hosts for machines that have no settings yet.</summary>
    private protected virtual string[] Hosts(string[] computerNames) => computerNames;

    /// <summary>Brings programs and settings to the machines' temporary folders.</summary>
    private protected virtual void Stage(Fleet fleet, Installation[] installations)
    {
    }

    /// <summary>Shows a plan, asks for confirmation, and applies it. Returns null if the user
    /// declines.</summary>
    private protected Rollout? Execute(Fleet fleet, Plan plan, bool isConfirmed = false)
    {
        Array.ForEach([.. plan.Warnings, .. plan.Findings], fleet.Console.Warn);

        // Only the programs can check settings and tell their release, also for -WhatIf.
        var checksFirst = plan.Staged.Any(next => next.IsUpdate || next.Changes.Length > 0);
        Stage(fleet, checksFirst ? plan.Staged : []);
        Array.ForEach(plan.Notes, fleet.Console.Tell);
        if (!((isConfirmed || ShouldProcess(plan.Target, plan.Action)) && Confirms(plan)))
        {
            return null;
        }

        Stage(fleet, checksFirst ? [] : plan.Staged);
        _effect = null;
        var rollout = new Rollout(fleet);
        var before = OpenConnections.ProfileOf(Name);
        rollout.Apply(plan);
        if (rollout.Cluster is not null && OpenConnections.ProfileOf(Name) is { ClusterId: not null } after)
        {
            var (change, open) = (new OpenConnections(before, after), KvSession.Current?.Connections() ?? []);
            Wait(Task.WhenAll(open.Select(connection => change.UpdateAsync(connection.Client, Stop))));
        }

        if (plan.IsProvisional)
        {
            _effect = ProvisionalEffect;
        }

        return rollout;
    }

    private protected static KvNodeException Invalid(string message) =>
        new(KvErrorId.ParameterConflict, ErrorCategory.InvalidArgument, message);

    /// <summary>Asks a plan's own question when a cmdlet with high impact would ask.</summary>
    private bool Confirms(Plan plan) => plan.Question is null
        || (MyInvocation.BoundParameters.TryGetValue("Confirm", out var confirm)
            ? !LanguagePrimitives.IsTrue(confirm)
            : LanguagePrimitives.Equals(ConfirmImpact.None, GetVariableValue("ConfirmPreference")))
        || ShouldContinue(plan.Question, "Confirm");

    private object? RunOnMachines()
    {
        using var fleet = new Fleet(Name, this, TimeSpan.FromSeconds(TimeoutSec));
        using var progress = _progress = new ProgressBar(this, $"{MyInvocation.MyCommand.Name} {Name}", 0);
        fleet.Console.Begin("Checking the machines");

        // New-PSSession returns sessions in the order in which they connect.
        var sessions = _sessions.Distinct()
            .OrderBy(session => session.ComputerName, StringComparer.OrdinalIgnoreCase)
            .Select(session => new MachineSession(session, fleet.Timeout, Stop)).ToList();
        if (SkipsDeadSessions)
        {
            var isAlive = fleet.OnAll(sessions, session => session.RespondsAsync());
            foreach (var dead in sessions.Where((_, i) => !isAlive[i]).ToList())
            {
                WriteWarning($"{dead.Name}: its session does not respond, and is left out.");
                sessions.Remove(dead);
            }
        }

        try
        {
            Open(fleet, sessions);
            return Run(fleet, new Inspection(fleet));
        }
        finally
        {
            var closing = sessions.ConvertAll(session => session.CloseAsync());
            Task.WaitAny([Task.WhenAll(closing)], CloseTimeout);
            foreach (var session in sessions.Where((_, i) => closing[i].Status != TaskStatus.RanToCompletion))
            {
                WriteWarning($"{session.Name}: the temporary folder kvnode.stage may remain in "
                    + "/usr/local/lib or Program Files. The next run deletes it.");
            }
        }
    }

    private void Open(Fleet fleet, List<MachineSession> sessions)
    {
        var hosts = Hosts([.. sessions.Select(session => session.Name)]);
        var sudoLine = SudoPassword is null
            ? null
            : Encoding.UTF8.GetBytes(new NetworkCredential(null, SudoPassword).Password + "\n");
        var opening = sessions
            .Select((session, i) => Machine.OpenAsync(session, i, hosts[i], sudoLine, IsReadOnly)).ToList();
        if (IsReadOnly)
        {
            foreach (var task in opening)
            {
                TryPart(Name, () => fleet.Machines.Add(fleet.Console.Await(task)));
            }
        }
        else
        {
            fleet.Machines.AddRange(fleet.OnAll(opening, task => task, KvErrorId.MachineUnfit));
            var facts = new Inspection(fleet).OfFiles();
            Require.Ownership(facts);
            Require.SupportedRelease(facts);
        }
    }
}

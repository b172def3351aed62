using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Management.Automation;
using System.Management.Automation.Runspaces;
using System.Net;
using System.Security;
using System.Text;
using System.Threading.Tasks;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Remote;

namespace Kv.PowerShell.Commands;

/// <summary>Base class of the cmdlets that manage a cluster through sessions to its machines. It locks and inspects the machines,
/// and ends the command at the first failure.</summary>
public abstract class MachineCommandBase : KvCommandBase
{
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(30);

    private readonly List<PSSession> _sessions = [];
    private ProgressBar? _progress;
    private string _status = string.Empty;

    /// <summary>The name of the cluster. The command refuses machines of other clusters.</summary>
    [Parameter(Mandatory = true, Position = 0)]
    [ValidatePattern(@"^[A-Za-z0-9][A-Za-z0-9._-]*\z")]
    [ArgumentCompleter(typeof(KvClusterCompleter))]
    public string Name { get; set; } = string.Empty;

    /// <summary>One session for each machine, from New-PSSession, as root, a user with sudo, or an administrator.</summary>
    [Parameter(Mandatory = true, Position = 1, ValueFromPipeline = true)]
    [ValidateNotNullOrEmpty]
    public new PSSession[] Session { get; set; } = [];

    /// <summary>The time limit in seconds for each step, such as waiting for a member. The default is 300.</summary>
    [Parameter]
    [DurationTransformation]
    [ValidateRange(1, Duration.WaitSecondsMax)]
    public int TimeoutSec { get; set; } = 300;

    /// <summary>The password of the sessions' user, if sudo asks for one.</summary>
    [Parameter]
    [SecretTransformation]
    [ValidateNotNull]
    public SecureString? SudoPassword { get; set; }

    private protected IReadOnlyList<Machine> Machines { get; set; } = [];

    private protected IEnumerable<string> OwnHosts => Machines.Select(static m => m.Host.ToString());

    /// <summary>The start of the command, for the names of folders.</summary>
    private protected string Stamp { get; } = FormattableString.Invariant($"{DateTime.UtcNow:yyyyMMdd-HHmmss}");

    /// <summary>True for a command that neither locks nor inspects machines, and continues without those that fail.</summary>
    private protected virtual bool IsReadOnly => false;

    private protected ClusterRecord Record => new(Name);

    private protected TimeSpan Timeout => TimeSpan.FromSeconds(TimeoutSec);

    /// <inheritdoc/>
    protected override void ProcessRecord() => _sessions.AddRange(Session);

    /// <inheritdoc/>
    protected override void EndProcessing()
    {
        try
        {
            if (_sessions.Count > 0 && RunOnMachines() is { } result)
            {
                WriteObject(result, true);
            }
        }
        catch (KvException failure)
        {
            End(failure, Name);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            End(new KvNodeException(KvErrorId.FileFailed, ErrorCategory.OpenError, exception.Message, exception), Name);
        }
    }

    /// <summary>Does the work, and returns the output, if any.</summary>
    private protected abstract object? Run();

    /// <summary>Returns the hosts for machines that have no settings yet.</summary>
    private protected virtual string[] Hosts(string[] computerNames) => computerNames;

    private protected virtual bool Needs(PSSession session) => true;

    /// <summary>Shows a line without adding it to the output.</summary>
    private protected void Tell(string text) => WriteInformation(new HostInformationMessage { Message = Printable.Text(text) }, ["PSHOST"]);

    private protected void Begin(string status)
    {
        WriteVerbose(status);
        Show(status);
    }

    private protected void Show(string status) => _progress!.Show(_status = status);

    /// <summary>Waits for a task while the progress is shown.</summary>
    private protected T Await<T>(Task<T> task)
    {
        while (Task.WaitAny([task], ProgressInterval) < 0)
        {
            Show(_status);
        }

        return Wait(task);
    }

    /// <summary>Works on all machines in parallel, and reports all failures in one error.</summary>
    private protected TResult[] OnAll<T, TResult>(IEnumerable<T> machines, Func<T, Task<TResult>> work, string errorId = KvErrorId.MachineFailed)
    {
        var all = Task.WhenAll(machines.Select(work));
        try
        {
            return Await(all);
        }
        catch (KvException first)
        {
            throw new KvNodeException(errorId, first.Category, string.Join("\n", all.Exception!.InnerExceptions.Select(static e => e.Message)), first);
        }
    }

    /// <summary>Ends the command if the checks before the first change have found problems.</summary>
    private protected static void Refuse(IEnumerable<string> problems, string errorId = KvErrorId.MachineUnfit)
    {
        if (string.Join("\n", problems) is { Length: > 0 } message)
        {
            throw new KvNodeException(errorId, ErrorCategory.InvalidOperation, message + "\nNothing was changed.");
        }
    }

    private protected void RequireOwnership()
    {
        var members = Machines.Where(m => Name.Equals(m.Settings?.Cluster, StringComparison.OrdinalIgnoreCase)).SelectMany(static m => m.Members).Concat(Record.Members).ToList();
        Refuse(Machines.SelectMany(machine => MachineChecks.Ownership(machine, Name, members)));
    }

    private protected void RequireInstalled() => Refuse(Machines.Where(static m => !m.HasService || m.Key is null).Select(machine =>
        $"{machine}: cluster '{Name}' is not installed there. Run Install-KvCluster first."));

    /// <summary>Moves or copies the data of stopped members to a subfolder, and says where it is.</summary>
    private protected void SetAside(IReadOnlyList<Machine> machines, bool copies = false)
    {
        foreach (var (machine, folder) in OnAll(machines, async machine => (machine, await machine.SetAsideAsync("old-" + Stamp, copies).ConfigureAwait(false))))
        {
            if (folder is not null)
            {
                Tell($"{machine}: the old data is in {folder}.");
            }
        }
    }

    /// <summary>Writes a file that only the user can read.</summary>
    private protected void WriteBytes(string path, bool mayReplace, byte[] bytes) => WriteFile(path, mayReplace, part =>
    {
        File.WriteAllBytes(part, bytes);
        return part;
    });

    private protected static KvNodeException Invalid(string message) => new(KvErrorId.ParameterConflict, ErrorCategory.InvalidArgument, message);

    private protected static string Names<T>(IEnumerable<T> items) => string.Join(", ", items);

    private object? RunOnMachines()
    {
        // New-PSSession returns sessions in the order in which they connect.
        var sessions = _sessions.Distinct().Where(Needs).OrderBy(static session => session.ComputerName, StringComparer.OrdinalIgnoreCase)
            .Select(session => new MachineSession(session, Timeout, Stop)).ToList();
        var hosts = Hosts([.. sessions.Select(static session => session.Name)]);
        using var progress = _progress = new ProgressBar(this, $"{MyInvocation.MyCommand.Name} {Name}", 0);
        try
        {
            Begin("Checking the machines");
            var sudoLine = SudoPassword is null ? null : Encoding.UTF8.GetBytes(new NetworkCredential(null, SudoPassword).Password + "\n");
            var opening = sessions.Select((session, i) => Machine.OpenAsync(session, hosts[i], sudoLine, IsReadOnly)).ToList();
            if (IsReadOnly)
            {
                opening.ForEach(task => Try(Name, () => Machines = [.. Machines, Await(task)]));
            }
            else
            {
                Machines = OnAll(opening, static task => task, KvErrorId.MachineUnfit);
                RequireOwnership();
            }

            return Run();
        }
        finally
        {
            var closing = sessions.ConvertAll(static session => session.CloseAsync());
            Task.WaitAny([Task.WhenAll(closing)], CloseTimeout);
            foreach (var session in sessions.Where((_, i) => closing[i].Status != TaskStatus.RanToCompletion))
            {
                WriteWarning($"{session.Name}: the temporary folder kvnode.stage may remain next to the programs. The next run deletes it.");
            }
        }
    }
}

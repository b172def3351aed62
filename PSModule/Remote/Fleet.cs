using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Management.Automation;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Remote;

/// <summary>How a deployment talks to its user. Only the pipeline thread may call it.</summary>
internal interface IConsole
{
    CancellationToken Stop { get; }

    /// <summary>Announces a step.</summary>
    void Begin(string status);

    /// <summary>Changes only the progress bar.</summary>
    void Show(string status);

    /// <summary>Shows a line without adding it to the output.</summary>
    void Tell(string text);

    void Warn(string text);

    T Await<T>(Task<T> task);

    void Pause(TimeSpan time);

    /// <summary>Writes a new file that only the user can read, through a temporary one.</summary>
    void CreateFile(string path, Action<string> write, bool mayReplace = false);
}

/// <summary>The machines of one command, and the connections to their members.</summary>
internal sealed class Fleet(string name, IConsole console, TimeSpan timeout) : IDisposable
{
    public static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>Well below the 10 MB that remoting endpoints accept by default.</summary>
    private const int PartBytes = 2 << 20;

    private readonly Dictionary<string, ClusterAccess> _accessByKey = [];
    private readonly CertificateTrust _trust = new();

    public string Name => name;

    public IConsole Console => console;

    /// <summary>The time limit for each step.</summary>
    public TimeSpan Timeout => timeout;

    /// <summary>How long a problem may last, as during an election, before it counts as a failure.</summary>
    public TimeSpan Grace { get; init; } = TimeSpan.FromSeconds(20);

    public ClusterRecord Record { get; } = new(name);

    public List<Machine> Machines { get; } = [];

    public Machine this[MachineFacts facts] => Machines.First(m => m.Facts.Index == facts.Index);

    public void Dispose()
    {
        foreach (var access in _accessByKey.Values)
        {
            access.Dispose();
        }
    }

    /// <summary>Logs in with the machine's current key. No machine may be running a step.</summary>
    public ClusterAccess AccessTo(MachineFacts machine)
    {
        foreach (var each in Machines)
        {
            _trust.Add(each.Facts.Certificate);
            _trust.Add(each.StagedCertificate);
        }

        var key = KeyOf(this[machine]);
        if (!_accessByKey.TryGetValue(key, out var access))
        {
            var issuer = Machines.Where(m => KeyOf(m) == key).OrderBy(m => m.Facts.Version is null).First();
            _trust.AddAuthorities(Record.OtherAuthorities());
            var login = console.Await(issuer.IssueAsync("root", 1));
            access = _accessByKey[key] = new(login, _trust, console.Stop);
        }

        return access;

        static string KeyOf(Machine machine) => Convert.ToBase64String(machine.Facts.Key ?? []);
    }

    /// <summary>Returns null if the machine cannot issue a certificate.</summary>
    public ClusterAccess? FindAccess(Machine machine)
    {
        try
        {
            return AccessTo(machine.Facts);
        }
        catch (KvNodeException failure)
        {
            console.Warn(failure.Message);
            return null;
        }
    }

    /// <summary>Works on all items in parallel, and reports all failures in one error.</summary>
    public TResult[] OnAll<T, TResult>(
        IEnumerable<T> items, Func<T, Task<TResult>> work, string errorId = KvErrorId.MachineFailed)
    {
        var all = Task.WhenAll(items.Select(work));
        try
        {
            return console.Await(all);
        }
        catch (KvException first)
        {
            var messages = all.Exception!.InnerExceptions.Select(failure => failure.Message);
            throw new KvNodeException(errorId, first.Category, string.Join("\n", messages), first);
        }
    }

    public void OnAll<T>(IEnumerable<T> items, Func<T, Task> work) => OnAll(items, async item =>
    {
        await work(item).ConfigureAwait(false);
        return true;
    });

    public void On(MachineFacts[] machines, Func<Machine, Task> work) =>
        OnAll(machines.Select(machine => this[machine]), work);

    /// <summary>Repeats a read until its result is good, or the time for a passing problem is over.</summary>
    public T Settle<T>(Func<T> read, Func<T, bool> isGood)
    {
        for (var elapsed = Stopwatch.StartNew(); ; console.Pause(TimeSpan.FromSeconds(1)))
        {
            var isLast = elapsed.Elapsed > Grace;
            var result = read();
            if (isGood(result) || isLast)
            {
                return result;
            }
        }
    }

    /// <summary>Copies a file to the temporary folder of each machine.</summary>
    public void Upload(string what, string fileName, Dictionary<Machine, Stream> files)
    {
        var status = $"Copying {what} to {files.Keys.Names()}";
        console.Begin(status);
        var size = files.Values.Max(file => file.Length);
        for (long offset = 0; offset <= size; offset += PartBytes)
        {
            console.Show($"{status}: {100 * offset / (size + 1)}%");
            OnAll(files.Where(file => offset <= file.Value.Length), file =>
            {
                using var reader = new BinaryReader(file.Value, Encoding.UTF8, true);
                return file.Key.ReceiveAsync(fileName, reader.ReadBytes(PartBytes));
            });
        }
    }

    /// <exception cref="KvNodeException">A node has exited or was not ready in time.</exception>
    public void WaitUntilReady(MachineFacts[] machines)
    {
        console.Begin($"Waiting for {machines.Names()}");
        for (var elapsed = Stopwatch.StartNew(); ; console.Pause(PollInterval))
        {
            On(machines, machine => machine.RefreshAsync());
            var exited = machines.Where(m => !this[m].Facts.IsRunning).ToList();
            if (exited.Count > 0)
            {
                throw WithLogs(KvErrorId.NodeExited, exited, _ => "the node has exited");
            }

            var probes = OnAll(machines, machine => AccessTo(machine).ProbeAsync(machine.Endpoint));
            var waiting = machines.Where((_, i) => probes[i].IsReady != Answer.Yes).ToList();
            if (waiting.Count == 0)
            {
                return;
            }

            if (elapsed.Elapsed > timeout)
            {
                throw WithLogs(KvErrorId.NodeNotReady, waiting, machine => "the node was not ready within "
                    + $"-TimeoutSec ({probes[Array.IndexOf(machines, machine)].Problem})");
            }

            console.Show($"Waiting for {waiting.Names()}");
        }
    }

    private KvNodeException WithLogs(
        string errorId, List<MachineFacts> machines, Func<MachineFacts, string> problem)
    {
        var logs = OnAll(machines, machine => this[machine].ReadLogTailAsync());
        var messages = machines.Select((machine, i) => $"{machine}: {problem(machine)}. Remove the cause, "
            + $"and run the command again. Its log ends with:\n{logs[i]}");
        return new(errorId, ErrorCategory.ResourceUnavailable, string.Join("\n", messages))
        {
            LogTail = logs[0],
        };
    }
}

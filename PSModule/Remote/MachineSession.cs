// Runs the scripts in Steps in a session. They bypass the caller's pipeline, so its transcript does not see them.

using System;
using System.Collections;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Management.Automation;
using System.Management.Automation.Runspaces;
using System.Threading;
using System.Threading.Tasks;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;
using Kv.PowerShell.Values;
using Shell = System.Management.Automation.PowerShell;

namespace Kv.PowerShell.Remote;

/// <summary>Runs steps on one machine. Tests of rollouts replace it.</summary>
internal interface IMachineSession
{
    string Name { get; }

    Task<StepResult> RunAsync(string step, object? with = null);
}

internal sealed class MachineSession(PSSession session, TimeSpan timeout, CancellationToken stop)
    : IMachineSession
{
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(20);

    private readonly string _script = ServiceFiles.JoinSteps(ServiceFiles.PathOf(string.Empty));

    private Task? _running;

    public string Name => session.ComputerName;

    /// <exception cref="KvNodeException">The step failed or timed out. The message names the machine.</exception>
    public Task<StepResult> RunAsync(string step, object? with = null) =>
        RunAsync(step, with is null ? null : TableOf(with), stop);

    /// <summary>Returns the properties of an object, with the capitalized names that scripts use.</summary>
    public static Hashtable TableOf(object values) => new(values.GetType().GetProperties().ToDictionary(
        property => char.ToUpperInvariant(property.Name[0]) + property.Name.Substring(1),
        property => property.GetValue(values)));

    /// <summary>Returns false for the session of a dead machine, which may still count as open.</summary>
    public async Task<bool> RespondsAsync()
    {
        var clock = Task.Run(() => RunAsync("Clock"));
        await Task.WhenAny(clock, Task.Delay(ResponseTimeout, stop)).ConfigureAwait(false);
        stop.ThrowIfCancellationRequested();
        return clock.Status == TaskStatus.RanToCompletion;
    }

    /// <summary>Unlocks the machine and deletes temporary files, also after Ctrl-C.</summary>
    public async Task CloseAsync()
    {
        if (_running is not null)
        {
            await Task.WhenAny(_running).ConfigureAwait(false);
            await RunAsync("Close", null, CancellationToken.None).ConfigureAwait(false);
        }
    }

    private async Task<StepResult> RunAsync(string step, Hashtable? with, CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        if (session.Runspace.RunspaceStateInfo.State is var state and not RunspaceState.Opened)
        {
            throw Failure($"the session's state is {state}. Create a new one with New-PSSession, and run the command again");
        }

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(token);
        limit.CancelAfter(timeout);
        var running = InvokeAsync(step, with, limit.Token);
        _running = running;

        // A machine that hangs does not confirm that the step has stopped.
        await Task.WhenAny(running, Task.Delay(Timeout.Infinite, limit.Token)).ConfigureAwait(false);
        token.ThrowIfCancellationRequested();
        if (limit.IsCancellationRequested)
        {
            throw Failure(
                $"the step {step} timed out. Check the machine or raise -TimeoutSec, "
                + "and run the command again");
        }

        return await running.ConfigureAwait(false);
    }

    private async Task<StepResult> InvokeAsync(string step, Hashtable? with, CancellationToken token)
    {
        using var shell = Shell.Create();
        try
        {
            shell.Runspace = session.Runspace;
            var started = shell.AddScript(_script, true).AddArgument(step).AddArgument(with).BeginInvoke();
            using var stopping = token.Register(() => shell.BeginStop(null, null));
            var output = await Task.Factory.FromAsync(started, shell.EndInvoke).ConfigureAwait(false);
            return new StepResult(output.LastOrDefault()?.BaseObject as Hashtable ?? []);
        }
        catch (RemoteException exception)
        {
            throw Failure(exception.Message, exception);
        }
        catch (Exception exception) when (exception is RuntimeException or InvalidRunspaceStateException or InvalidRunspacePoolStateException or InvalidOperationException or IOException)
        {
            throw Failure($"the session failed: {exception.Message} Create a new one with New-PSSession, and run the command again", exception);
        }
    }

    private KvNodeException Failure(string message, Exception? inner = null) =>
        new(KvErrorId.MachineFailed, ErrorCategory.InvalidOperation, $"{Name}: {message.TrimEnd('.')}.", inner);
}

/// <summary>The table that a step returns.</summary>
internal sealed class StepResult(Hashtable values)
{
    public T? Find<T>(string name)
        where T : class => KvValue.Plain(values[name]) as T;

    public T Get<T>(string name) =>
        values[name] is T typed ? typed : LanguagePrimitives.ConvertTo<T>(KvValue.Plain(values[name]));

    public SettingsText? FindSettings(string name, string machine) =>
        Find<byte[]>(name) is { } bytes ? SettingsText.FromBytes(bytes, $"kvnode.yaml on {machine}") : null;

    public Dictionary<string, T> GetTable<T>(string name, Func<string, T> parse) => Get<Hashtable>(name)
        .Cast<DictionaryEntry>()
        .ToDictionary(entry => entry.Key.ToString(), entry => parse(entry.Value.ToString()));
}

using System;
using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using System.Management.Automation.Provider;
using System.Threading;
using System.Threading.Tasks;
using Kv.PowerShell.Client;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Provider;

/// <summary>The provider KvStore, which shows the keys of a cluster as items of a drive. Slashes in keys separate folders. There
/// is no cache, so commands always show the current keys.</summary>
[CmdletProvider(ProviderName, ProviderCapabilities.ShouldProcess | ProviderCapabilities.ExpandWildcards)]
[OutputType(typeof(KvKey), typeof(KvFolder), ProviderCmdlet = ProviderCmdlet.GetItem)]
[OutputType(typeof(KvKey), typeof(KvFolder), ProviderCmdlet = ProviderCmdlet.GetChildItem)]
public sealed partial class KvStoreProvider : NavigationCmdletProvider, IContentCmdletProvider, IDisposable
{
    /// <summary>The provider's name for New-PSDrive.</summary>
    public const string ProviderName = "KvStore";

    private readonly CancellationTokenSource _stop = new();

    // PowerShell creates a provider for each argument, so these describe the work on one path.
    private bool _hasSent;
    private string? _firstListedFolder;

    private KvConnection Connection
    {
        get
        {
            var connection = (PSDriveInfo as KvDrive)?.Connection ?? KvSession.Current?.Default;
            return connection is { IsOpen: true }
                ? connection
                : throw new KvConnectionException(
                    KvErrorId.NotConnected,
                    ErrorCategory.ConnectionError,
                    connection is null ? "There is no connection to a cluster." : "The drive's connection has been closed by Disconnect-KvCluster.")
                {
                    EndsCommand = true,
                    RecommendedAction = "Run Connect-KvCluster -Drive.",
                };
        }
    }

    private InvocationInfo? Command =>
        (InvocationInfo?)Engine.Get(Engine.Get(this, "Context")!, "MyInvocation");

    /// <inheritdoc/>
    public void Dispose() => _stop.Cancel();

    /// <inheritdoc/>
    protected override object NewDriveDynamicParameters() => new NewDriveParameters();

    /// <summary>Uses the root as the prefix of all keys on the drive, such as /registry or app/.</summary>
    protected override PSDriveInfo? NewDrive(PSDriveInfo drive)
    {
        if (drive is KvDrive own)
        {
            // PowerShell has resolved the root against the current location, which may be on another drive.
            return new KvDrive(own, own.Root, own.Connection);
        }

        try
        {
            var connection = (DynamicParameters as NewDriveParameters)?.Connection ?? Connection;
            return new KvDrive(drive, KvPath.FromPrefix(drive.Root), connection);
        }
        catch (KvException failure)
        {
            WriteError(failure.ToErrorRecord(drive));
            return null;
        }
    }

    /// <summary>Only cancels, since it does not run on the pipeline thread.</summary>
    protected override void StopProcessing() => _stop.Cancel();

    /// <inheritdoc/>
    protected override bool IsValidPath(string path) => true;

    /// <inheritdoc/>
    protected override bool ItemExists(string path) => Probe(path).Exists;

    /// <inheritdoc/>
    protected override bool IsItemContainer(string path) => Probe(path).IsFolder;

    /// <inheritdoc/>
    protected override bool HasChildItems(string path) => Probe(path).IsFolder;

    /// <summary>Returns the paths that match a pattern. Reads only keys with a matching prefix.</summary>
    protected override string[] ExpandPath(string path)
    {
        var names = KvPath.Names(path);
        var first = Array.FindIndex(names, WildcardPattern.ContainsWildcardCharacters);
        IEnumerable<string> found = [KvPath.Join(names.Take(first))];
        foreach (var name in names.Skip(first))
        {
            found = WildcardPattern.ContainsWildcardCharacters(name)
                ? found.SelectMany(folder => Matching(folder, name))
                : found.Select(folder => MakePath(folder, name)).Where(ItemExists);
        }

        found = Selected(found);
        return [.. StartsWithRoot(names) ? found.Select(item => PSDriveInfo.Root + BelowRoot(item)) : found];
    }

    /// <summary>PowerShell leaves -Include and -Exclude to a provider that expands wildcards.</summary>
    private IEnumerable<string> Selected(IEnumerable<string> paths)
    {
        // Get-ChildItem applies -Include to the children of the matches.
        var included = Wildcards(Command?.MyCommand.Name == "Get-ChildItem" ? null : Include);
        var excluded = Wildcards(Exclude);
        return paths.Where(path =>
        {
            bool Matches(WildcardPattern pattern) => pattern.IsMatch(KvPath.ListedName(path));
            return (included.Length == 0 || included.Any(Matches)) && !excluded.Any(Matches);
        });
    }

    /// <summary>Like PowerShell, skips empty patterns, such as a variable that is not set.</summary>
    private static WildcardPattern[] Wildcards(IEnumerable<string>? patterns) =>
        [.. (patterns ?? []).Where(static pattern => !string.IsNullOrEmpty(pattern)).Select(Wildcard)];

    private static WildcardPattern Wildcard(string pattern) =>
        new(pattern, WildcardOptions.IgnoreCase | WildcardOptions.CultureInvariant);

    /// <summary>Reads the item at a path. The root of a drive is always a folder.</summary>
    private ItemProbe Probe(string path)
    {
        if (IsRoot(path))
        {
            return new ItemProbe(null, true);
        }

        try
        {
            return Send((client, call) => ItemProbe.ReadAsync(client, path, call));
        }
        catch (KvException failure)
        {
            // If this returned false, PowerShell would report a different error.
            ThrowTerminatingError(failure.ToErrorRecord(path));
            throw;
        }
    }

    /// <summary>Asks for confirmation, and names the cluster.</summary>
    private new bool ShouldProcess(string target, string action)
    {
        var connection = (PSDriveInfo as KvDrive)?.Connection ?? KvSession.Current?.Default;
        return base.ShouldProcess(Printable.Text($"{target} in {connection}"), Printable.Text(action));
    }

    private T Send<T>(Func<KvClient, KvCall, Task<T>> request)
    {
        var connection = Connection;
        _hasSent = true;
        KvSession.Current?.FlushWrites();
        var call = new KvCall(connection.OperationTimeout, _stop.Token);
        try
        {
            return request(connection.Client, call).GetAwaiter().GetResult();
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            throw new PipelineStoppedException();
        }
        finally
        {
            while (call.TryTakeNote(out var note))
            {
                note.Write(WriteVerbose, WriteDebug, WriteWarning);
            }
        }
    }

    /// <summary>Writes PowerShell's own error for a missing path, which a provider that expands wildcards must report
    /// itself.</summary>
    private void WriteMissing(string path)
    {
        var shown = PSDriveInfo is { } drive ? $"{drive.Name}:/{NormalizeRelativePath(path, drive.Root)}" : path;
        WriteError(new ErrorRecord(
            new ItemNotFoundException($"Cannot find path '{shown}' because it does not exist."), "PathNotFound", ErrorCategory.ObjectNotFound, shown));
    }

    /// <summary>Runs an action on an item, and reports a failure as the error of this item.</summary>
    private void Try(string path, Action act)
    {
        try
        {
            act();
        }
        catch (KvException failure)
        {
            WriteError(failure.ToErrorRecord(path));
        }
    }
}
